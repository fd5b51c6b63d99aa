import type { Secret } from '../model/secret.js';
import { encodedFormsOf } from './secret-forms.js';
import { ForeignSecrets, type RedactedRun } from './secrets/foreign-secrets.js';

/** A secret of at least this length is replaced everywhere. Replacing a shorter one everywhere would damage ordinary words. */
const MIN_LENGTH_TO_REPLACE_ANYWHERE = 8;

/** Headers that carry credentials; they are dropped, not redacted. */
export const DROPPED_HEADERS: ReadonlySet<string> = new Set([
  'authorization',
  'proxy-authorization',
  'cookie',
  'set-cookie',
  'set-cookie2',
  'x-api-key',
  'x-auth-token',
]);

const escapeRegExp = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');

/**
 * Removes secrets from whatever is about to be recorded. The run's own secrets are replaced with their names. Others, such as a password in a
 * provider's URL, are recognised by their form and replaced with a digest.
 */
export class Redactor {
  readonly #names = new Map<string, string>();
  readonly #shortNames = new Map<string, string>();
  #anywhere: RegExp | undefined;
  #asCredential: RegExp | undefined;
  readonly #foreign: ForeignSecrets;

  /** @param run determines the key of the digests; without it, the digests of this instance match no others */
  constructor(secrets: Iterable<Secret> = [], run?: RedactedRun) {
    this.#foreign = new ForeignSecrets(run);
    for (const secret of secrets) this.add(secret);
  }

  /** Replaces the value and its usual encodings with the secret's name from now on. The password in a URL is also replaced by itself. */
  add(secret: Secret): void {
    this.#replace(secret.reveal(), String(secret));
  }

  /** Replaces the value with a marker from now on, and returns that marker. {@link Redactor.restore} reverses it. */
  hide(value: string): string {
    const marker = this.#foreign.hide(value);
    this.#replace(value, marker);
    return marker;
  }

  #replace(value: string, replacement: string): void {
    for (const form of encodedFormsOf(value)) {
      const names = form.length < MIN_LENGTH_TO_REPLACE_ANYWHERE ? this.#shortNames : this.#names;
      if (!names.has(form)) names.set(form, replacement);
    }
    this.#anywhere = alternation(this.#names, (forms) => `(?:${forms})`);
    // A short secret is replaced only after `Bearer`, or as the password of a URL.
    this.#asCredential = alternation(this.#shortNames, (forms) => `(?<=[Bb]earer )(?:${forms})(?=$|[\\s"',;])|(?<=:)(?:${forms})(?=@)`);
  }

  /** Returns the text with every secret replaced. */
  text(text: string): string {
    return this.#foreign.redact(this.#withoutOwnSecrets(text));
  }

  /** Redacts the value of a header or column. If the name suggests a secret, the whole value is replaced. */
  field(name: string, value: string): string {
    return this.#foreign.redactField(name, this.#withoutOwnSecrets(value));
  }

  /** Replaces the digests that this instance made with their secrets, for a request to the cluster. The result must not be recorded. */
  restore(text: string): string {
    return this.#foreign.restore(text);
  }

  #withoutOwnSecrets(text: string): string {
    let clean = text;
    if (this.#anywhere) clean = clean.replace(this.#anywhere, (form) => this.#names.get(form) ?? '***');
    if (this.#asCredential) clean = clean.replace(this.#asCredential, (form) => this.#shortNames.get(form) ?? '***');
    return clean;
  }

  /** Redacts the values of headers, and drops the headers that carry credentials. */
  headers(headers: Readonly<Record<string, string>>): Record<string, string> {
    const kept: Record<string, string> = {};
    for (const name of Object.keys(headers)) {
      const value = headers[name];
      if (value !== undefined && !DROPPED_HEADERS.has(name.toLowerCase())) kept[name] = this.field(name, value);
    }
    return kept;
  }
}

function alternation(names: ReadonlyMap<string, string>, wrap: (forms: string) => string): RegExp | undefined {
  if (names.size === 0) return undefined;
  const longestFirst = [...names.keys()].sort((a, b) => b.length - a.length);
  return new RegExp(wrap(longestFirst.map(escapeRegExp).join('|')), 'g');
}
