import type { Secret } from '../model/secret.js';
import { encodedFormsOf } from './secret-forms.js';
import { ForeignSecrets, type RedactedRun } from './secrets/foreign-secrets.js';
import type { Secrecy } from './secrets/secret-names.js';

/** A secret of at least this length is replaced everywhere. Replacing a shorter one everywhere would damage ordinary words. */
const MIN_LENGTH_TO_REPLACE_ANYWHERE = 8;
/** A captured code of letters and digits is no ordinary word, so it may be shorter. */
const MIN_LENGTH_OF_CODE = 6;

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
 * Removes secrets from whatever is about to be recorded. The run's own secrets are replaced with their names. Foreign secrets, such as a
 * password in a provider's URL, are recognised by their form and replaced with a marker, `[redacted:HASH]`.
 */
export class Redactor {
  readonly #longReplacements = new Map<string, string>();
  readonly #shortReplacements = new Map<string, string>();
  #longSecretsPattern: RegExp | undefined;
  #shortSecretsPattern: RegExp | undefined;
  readonly #foreign: ForeignSecrets;

  /** @param run makes all redactors of that run give a secret the same marker; without a run, the markers are unique to this instance */
  constructor(secrets: Iterable<Secret> = [], run?: RedactedRun) {
    this.#foreign = new ForeignSecrets(run);
    for (const secret of secrets) this.add(secret);
  }

  /** Replaces the secret and its usual encodings with the secret's name from now on. For a URL, its password alone is replaced too. */
  add(secret: Secret): void {
    this.#registerReplacement(secret.reveal(), String(secret));
  }

  /** Replaces the value with a marker from now on, and returns that marker. {@link Redactor.restore} reverses it. */
  hide(value: string | number): string {
    const marker = this.#foreign.hide(String(value));
    // A marker in place of a number would make JSON invalid. `CapturedSecrets` replaces numbers.
    if (typeof value === 'number') return marker;
    const mixesLettersAndDigits = /\d/.test(value) && /[a-z]/i.test(value);
    this.#registerReplacement(value.toWellFormed(), marker, mixesLettersAndDigits ? MIN_LENGTH_OF_CODE : MIN_LENGTH_TO_REPLACE_ANYWHERE);
    return marker;
  }

  /** Like {@link Redactor.hide}, but other texts keep the value, which may be an ordinary word there. */
  markerFor(value: string): string {
    return this.#foreign.hide(value);
  }

  /** @param secrecy what the name of the text's field suggests */
  secretsIn(text: string, secrecy: Secrecy): readonly string[] {
    const own = [this.#longSecretsPattern, this.#shortSecretsPattern].flatMap((pattern) => (pattern && text.match(pattern)) ?? []);
    return [...own, ...this.#foreign.find(text, secrecy)];
  }

  #registerReplacement(value: string, replacement: string, minLongLength = MIN_LENGTH_TO_REPLACE_ANYWHERE): void {
    for (const form of encodedFormsOf(value)) {
      const replacements = form.length < minLongLength ? this.#shortReplacements : this.#longReplacements;
      if (!replacements.has(form)) replacements.set(form, replacement);
    }
    this.#longSecretsPattern = alternation(this.#longReplacements, (forms) => `(?:${forms})`);
    // A short secret is replaced only after `Bearer`, or as the password of a URL.
    this.#shortSecretsPattern = alternation(this.#shortReplacements, (forms) => {
      const asBearerToken = `(?<=[Bb]earer )(?:${forms})(?=$|[\\s"',;])`;
      const asUrlPassword = `(?<=:)(?:${forms})(?=@)`;
      return `${asBearerToken}|${asUrlPassword}`;
    });
  }

  /** Returns the text with every secret replaced. */
  text(text: string): string {
    return this.#foreign.redact(this.#withoutOwnSecrets(text));
  }

  /** Redacts the value of a header or column. If the name suggests a secret, the whole value is replaced. */
  field(name: string, value: string): string {
    return this.#foreign.redactField(name, this.#withoutOwnSecrets(value));
  }

  /** Replaces the markers that this instance made with their secrets, for a request to the cluster. The result must not be recorded. */
  restore(text: string): string {
    return this.#foreign.restore(text);
  }

  #withoutOwnSecrets(text: string): string {
    let clean = text;
    if (this.#longSecretsPattern) clean = clean.replace(this.#longSecretsPattern, (form) => this.#longReplacements.get(form) ?? '***');
    if (this.#shortSecretsPattern) clean = clean.replace(this.#shortSecretsPattern, (form) => this.#shortReplacements.get(form) ?? '***');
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

function alternation(replacements: ReadonlyMap<string, string>, wrap: (forms: string) => string): RegExp | undefined {
  if (replacements.size === 0) return undefined;
  const longestFirst = [...replacements.keys()].sort((a, b) => b.length - a.length);
  return new RegExp(wrap(longestFirst.map(escapeRegExp).join('|')), 'g');
}
