import { mapValues } from 'es-toolkit';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import { holdsRedacted, REDACTED } from '../../model/redacted.js';
import { mapSourceLines } from '../../model/source-lines.js';
import { type Action, CREDENTIAL_HEADERS, type RequestBody, type Spec, type SpecStep } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import type { Redactor } from '../redact.js';
import { looksGenerated, type Secrecy, secrecyOf } from './secret-names.js';

const VARIABLE_OR_MARKER = new RegExp(String.raw`(\{\{\s*\w+\s*\}\}|${REDACTED})`);
/** A shorter secret, such as the password `wrong`, may be an ordinary word elsewhere. */
const MIN_DISTINCT_LENGTH = 12;
/** No name of a model or route has this, so such a secret can be replaced in any field. */
const RANDOM_PART = /[a-z\d]{16}/i;
const MIN_MASKED_LENGTH = 4;
/** Tools and response formats describe a password, and hold none. */
const SCHEMA_KEYS = ['properties', '$defs', 'definitions'];

type Fields = Readonly<Record<string, Json>>;

const longestFirst = (texts: Iterable<string>): readonly string[] => [...new Set(texts)].sort((a, b) => b.length - a.length);

const replaceOutsideVariables = (text: string, secret: string, marker: string): string =>
  text
    .split(VARIABLE_OR_MARKER)
    .map((part, index) => (index % 2 === 0 ? part.replaceAll(secret, marker) : part))
    .join('');

/** The mask has the length of the secret, so that the caret of a code frame stays in its column. A long line may end within the secret. */
function masked(line: string, secret: string): string {
  const cutAt = line.lastIndexOf(secret.slice(0, MIN_MASKED_LENGTH));
  const isCut = cutAt !== -1 && secret.startsWith(line.slice(cutAt));
  return (isCut ? line.slice(0, cutAt).padEnd(line.length, '*') : line).replaceAll(secret, '*'.repeat(secret.length));
}

/**
 * Replaces the secrets in the requests of specs with markers, as a logged request may hold keys. A run works with the redacted specs, so its
 * record gives the same results. Only the transport puts the secrets back.
 */
export class RequestSecrets {
  readonly #found = new Set<string>();

  /** @param keepsUrls is for a stored record, whose responses are looked up by the URL of their request */
  constructor(
    private readonly redactor: Redactor,
    private readonly keepsUrls = false,
  ) {}

  get isEmpty(): boolean {
    return this.#found.size === 0;
  }

  /** The secrets that can be recognised without their field, for example in a response that echoes the request. */
  get distinct(): readonly string[] {
    return [...this.#found].filter((secret) => secret.length >= MIN_DISTINCT_LENGTH || looksGenerated(secret));
  }

  specs(specs: readonly Spec[]): readonly Spec[] {
    const redactStep = (step: SpecStep): SpecStep => ({ ...step, action: this.#action(step.action) });
    const redact = (spec: Spec): Spec => ({ ...spec, steps: spec.steps.map(redactStep), cleanup: spec.cleanup.map(redactStep) });
    // The first pass only finds the secrets, because a prompt may repeat the key of a later field.
    for (const spec of specs) redact(spec);
    if (this.isEmpty) return specs;
    const redacted = specs.map(redact);
    const spellings = [...this.#found].flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1), secret.replaceAll("'", "''")]);
    const secrets = longestFirst(spellings).filter(({ length }) => length >= MIN_MASKED_LENGTH);
    return redacted.map((spec) => mapSourceLines(spec, (line) => secrets.reduce(masked, line)));
  }

  text(text: string, secrecy: Secrecy = 'none'): string {
    if (/^data:[\w/+.-]+;base64,/.test(text)) return text;
    const repeated = [...this.#found].filter((secret) => RANDOM_PART.test(secret) && text.includes(secret));
    const secrets = longestFirst([...repeated, ...this.redactor.secretsIn(text, secrecy)]).filter(
      (secret) => !secret.includes('{{') && !holdsRedacted(secret),
    );
    for (const secret of secrets) this.#found.add(secret);
    return secrets.reduce((redacted, secret) => replaceOutsideVariables(redacted, secret, this.redactor.markerFor(secret)), text);
  }

  json(value: Json, secrecy: Secrecy = 'none'): Json {
    if (typeof value === 'string') return this.text(value, secrecy);
    if (isJsonList(value)) return value.map((item) => this.json(item, secrecy));
    return isJsonObject(value) ? this.#fields(value, secrecy === 'none' ? 'none' : 'possible') : value;
  }

  headers(headers: Readonly<Record<string, string>>): Record<string, string> {
    return mapValues(headers, (value, name) => (CREDENTIAL_HEADERS.includes(name) ? value : this.text(value, secrecyOf(name))));
  }

  #fields(fields: Fields, inherited: Secrecy = 'none'): Fields {
    return mapValues(fields, (value, key) => {
      if (SCHEMA_KEYS.includes(key) && isJsonObject(value))
        return mapValues(value, (item, name) => this.json(item, isJsonObject(item) ? 'none' : secrecyOf(String(name))));
      // A HAR file lists headers as `{ name, value }`.
      const secrecy = secrecyOf(key === 'value' && typeof fields['name'] === 'string' ? fields['name'] : key);
      return this.json(value, secrecy === 'none' ? inherited : secrecy);
    });
  }

  #texts(texts: Readonly<Record<string, string>>): Record<string, string> {
    return mapValues(texts, (value, name) => this.text(value, secrecyOf(name)));
  }

  #body(body: RequestBody): RequestBody {
    if (body.kind === 'json') return { ...body, value: this.json(body.value) };
    if (body.kind === 'form') return { ...body, fields: this.#texts(body.fields) };
    if (body.kind === 'text') return { ...body, text: this.text(body.text) };
    const fields = body.fields.map((field) => (field.file ? field : { ...field, value: this.text(field.value, secrecyOf(field.name)) }));
    return { ...body, fields };
  }

  #action(action: Action): Action {
    if (action.kind === 'chat') return { ...action, fields: this.#fields(action.fields) };
    if (action.kind !== 'request') return action;
    const { path, query, headers, body } = action;
    return {
      ...action,
      ...(!this.keepsUrls && { path: this.text(path), ...(query && { query: this.#texts(query) }) }),
      ...(headers && { headers: this.headers(headers) }),
      ...(body && { body: this.#body(body) }),
    };
  }
}
