import { MIN_LENGTH_TO_REPLACE_ANYWHERE, type Secret } from '../model/secret.js';
import { encodedFormsOf } from './secret-forms.js';
import { ForeignSecrets, type RedactedRun } from './secrets/foreign-secrets.js';
import { addressesInField, type ProviderAddresses } from './secrets/provider-addresses.js';
import type { Secrecy } from './secrets/secret-names.js';
import { matchFrom } from './secrets/span.js';
import { type Occurrence, TextSet } from './secrets/text-set.js';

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

const AFTER_BEARER = /(?<=[Bb]earer )/y;
const END_OF_TOKEN = /$|[\s"',;]/y;

/** A short secret is replaced only after `Bearer`, or as the password of a URL. */
const isCredential = (text: string, { start, end }: Occurrence): boolean =>
  (text[start - 1] === ':' && text[end] === '@') ||
  (matchFrom(AFTER_BEARER, text, start) !== null && matchFrom(END_OF_TOKEN, text, end) !== null);

/**
 * Removes secrets from whatever is about to be recorded. The run's own secrets are replaced with their names. Foreign secrets, such as a
 * password in a provider's URL, are recognised by their form and replaced with a marker, `[redacted:HASH]`.
 */
export class Redactor {
  readonly #replacements = new Map<string, string>();
  readonly #longSecrets = new TextSet();
  readonly #shortSecrets = new TextSet();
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
  markerFor(value: string | number): string {
    return this.#foreign.hide(value);
  }

  /** @param secrecy what the name of the text's field suggests */
  secretsIn(text: string, secrecy: Secrecy, addresses: ProviderAddresses): readonly string[] {
    const short = this.#shortSecrets.findIn(text, (occurrence) => isCredential(text, occurrence));
    const own = [...this.#longSecrets.findIn(text), ...short].map(({ member }) => member);
    return [...own, ...this.#foreign.find(text, secrecy, addresses)];
  }

  #registerReplacement(value: string, replacement: string, minLongLength = MIN_LENGTH_TO_REPLACE_ANYWHERE): void {
    for (const form of encodedFormsOf(value)) {
      (form.length < minLongLength ? this.#shortSecrets : this.#longSecrets).add(form);
      if (!this.#replacements.has(form)) this.#replacements.set(form, replacement);
    }
  }

  /** Returns the text with every secret replaced. By default the text counts as an error message, in which any URL may be a provider's. */
  text(text: string, addresses?: ProviderAddresses): string {
    return this.#foreign.redact(this.#withoutOwnSecrets(text), addresses);
  }

  /** Redacts the value of a header or column. If the name suggests a secret, the whole value is replaced. */
  field(name: string, value: string, addresses = addressesInField(name)): string {
    return this.#foreign.redactField(name, this.#withoutOwnSecrets(value), addresses);
  }

  /** Replaces the markers that this instance made with their secrets, for a request to the cluster. The result must not be recorded. */
  restore(text: string): string {
    return this.#foreign.restore(text);
  }

  /** Like {@link Redactor.restore}, for a value of a JSON body. A number that {@link Redactor.markerFor} hid becomes a number again. */
  restoreValue(text: string): string | number {
    return this.#foreign.restoreValue(text);
  }

  #withoutOwnSecrets(text: string): string {
    const replacementOf = ({ member }: Occurrence): string => this.#replacements.get(member) ?? '***';
    const clean = this.#longSecrets.replaceIn(text, replacementOf);
    return this.#shortSecrets.replaceIn(clean, replacementOf, (occurrence) => isCredential(clean, occurrence));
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
