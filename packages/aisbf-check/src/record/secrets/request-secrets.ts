import { mapValues } from 'es-toolkit';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import { holdsRedacted, REDACTED } from '../../model/redacted.js';
import { mapSourceLines } from '../../model/source-lines.js';
import { type Action, CREDENTIAL_HEADERS, type RequestBody, type Spec, type SpecStep } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import type { Redactor } from '../redact.js';
import { createLineMask } from './line-mask.js';
import { addressesInField, type ProviderAddresses } from './provider-addresses.js';
import { isSecretNumber, looksGenerated, type Secrecy, secrecyOf } from './secret-names.js';
import { TextSet } from './text-set.js';

const VARIABLE_OR_MARKER = new RegExp(String.raw`(\{\{\s*\w+\s*\}\}|${REDACTED})`);
/** A shorter secret, such as the password `wrong`, may be an ordinary word elsewhere. */
const MIN_DISTINCT_LENGTH = 12;
/** No name of a model or route has this, so such a secret can be replaced in any field. */
const RANDOM_PART = /[a-z\d]{16}/i;
/** A number of this length does not occur elsewhere by chance. */
const LONG_NUMBER = /^\d{8,}$/;
/** The fields below these keys are JSON Schemas. One that describes a password holds it only as a default, constant or example. */
const SCHEMA_KEYS = ['properties', '$defs', 'definitions'];
const VALUES_IN_SCHEMA = ['default', 'const', 'example', 'examples'];
const NESTED_SCHEMAS = ['items', 'anyOf', 'oneOf', 'allOf'];
const LISTS_OF_NAMES = ['required', 'enum'];
/** HAR files, cloud APIs and OpenTelemetry write a field as an object with a name and a value. */
const NAME_OF_PAIR = /^(?:name|key|header|field)$/i;
const VALUE_OF_PAIR = /^values?$/i;

type Fields = Readonly<Record<string, Json>>;

const atMostPossible = (secrecy: Secrecy): Secrecy => (secrecy === 'none' ? 'none' : 'possible');

const secrecyOfName = (name: Json | undefined): Secrecy =>
  typeof name === 'string' && /^[\w.-]{1,80}$/.test(name) ? secrecyOf(name) : 'none';

function secrecyOfField(fields: Fields, key: string): Secrecy {
  if (!VALUE_OF_PAIR.test(key)) return secrecyOf(key);
  const names = Object.entries(fields).filter(([other]) => NAME_OF_PAIR.test(other));
  return names.map(([, name]) => secrecyOfName(name)).find((secrecy) => secrecy !== 'none') ?? 'none';
}

/**
 * Replaces the secrets in the requests of specs with markers, as a logged request may hold keys. A run works with the redacted specs, so its
 * record gives the same results. Only the transport puts the secrets back.
 */
export class RequestSecrets {
  readonly #found = new Set<string>();
  readonly #random = new TextSet();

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
    return [...this.#found].filter((secret) => secret.length >= MIN_DISTINCT_LENGTH || looksGenerated(secret) || LONG_NUMBER.test(secret));
  }

  specs(specs: readonly Spec[]): readonly Spec[] {
    const redactStep = (step: SpecStep): SpecStep => ({ ...step, action: this.#action(step.action) });
    const redact = (spec: Spec): Spec => ({ ...spec, steps: spec.steps.map(redactStep), cleanup: spec.cleanup.map(redactStep) });
    // The first pass only finds the secrets, because a prompt may repeat the key of a later field.
    for (const spec of specs) redact(spec);
    if (this.isEmpty) return specs;
    const redacted = specs.map(redact);
    const mask = createLineMask([...this.#found]);
    return redacted.map((spec) => mapSourceLines(spec, mask));
  }

  text(text: string, secrecy: Secrecy = 'none', addresses: ProviderAddresses = 'recognised'): string {
    if (/^data:[\w/+.-]+;base64,/.test(text)) return text;
    const repeated = this.#random.findIn(text).map(({ member }) => member);
    const secrets = [...repeated, ...this.redactor.secretsIn(text, secrecy, addresses)].filter(
      (secret) => !secret.includes('{{') && !holdsRedacted(secret),
    );
    if (secrets.length === 0) return text;
    for (const secret of secrets) this.#remember(secret);
    const inText = new TextSet(secrets);
    return text
      .split(VARIABLE_OR_MARKER)
      .map((part, index) => (index % 2 === 0 ? inText.replaceIn(part, ({ member }) => this.redactor.markerFor(member)) : part))
      .join('');
  }

  json(value: Json, secrecy: Secrecy = 'none'): Json {
    if (typeof value === 'string') return this.text(value, secrecy);
    if (typeof value === 'number') return this.#number(value, secrecy);
    if (isJsonList(value)) return this.#list(value, secrecy);
    return isJsonObject(value) ? this.#fields(value, atMostPossible(secrecy)) : value;
  }

  headers(headers: Readonly<Record<string, string>>): Record<string, string> {
    return mapValues(headers, (value, name) => (CREDENTIAL_HEADERS.includes(name) ? value : this.#namedText(name, value)));
  }

  #namedText(name: string, text: string): string {
    return this.text(text, secrecyOf(name), addressesInField(name));
  }

  #remember(secret: string): void {
    this.#found.add(secret);
    if (RANDOM_PART.test(secret)) this.#random.add(secret);
  }

  #number(value: number, secrecy: Secrecy): Json {
    if (!isSecretNumber(secrecy, String(value))) return value;
    this.#remember(String(value));
    return this.redactor.markerFor(value);
  }

  /** In a pair, a list of raw headers or a command line, a value follows its name. */
  #list(items: readonly Json[], inherited: Secrecy): Json {
    return items.map((item, index) => {
      const named = secrecyOfName(items[index - 1]);
      if (inherited === 'secret' || named === 'none') return this.json(item, inherited);
      return this.json(item, items.length === 2 ? named : 'possible');
    });
  }

  #fields(fields: Fields, inherited: Secrecy = 'none'): Fields {
    const entries = Object.entries(fields).map(([key, value]) => {
      const secrecy = secrecyOfField(fields, key);
      return [this.text(key, inherited), this.#field(key, value, secrecy === 'none' ? inherited : secrecy)];
    });
    return Object.fromEntries(entries);
  }

  #field(key: string, value: Json, secrecy: Secrecy): Json {
    if (typeof value === 'string') return this.text(value, secrecy, addressesInField(key));
    if (LISTS_OF_NAMES.includes(key) && isJsonList(value)) return value.map((item) => this.json(item, secrecy));
    if (!SCHEMA_KEYS.includes(key) || !isJsonObject(value)) return this.json(value, secrecy);
    return mapValues(value, (item, name) => this.#schema(item, secrecyOf(String(name))));
  }

  #schema(schema: Json, secrecy: Secrecy): Json {
    if (secrecy === 'none' || !isJsonObject(schema)) return this.json(schema, secrecy);
    return mapValues(schema, (value, key) => {
      const keyword = String(key);
      if (VALUES_IN_SCHEMA.includes(keyword)) return this.json(value, secrecy);
      if (!NESTED_SCHEMAS.includes(keyword)) return this.#field(keyword, value, keyword === 'enum' ? 'possible' : secrecyOf(keyword));
      return isJsonList(value) ? value.map((item) => this.#schema(item, secrecy)) : this.#schema(value, secrecy);
    });
  }

  #texts(texts: Readonly<Record<string, string>>): Record<string, string> {
    return mapValues(texts, (value, name) => this.#namedText(name, value));
  }

  #body(body: RequestBody): RequestBody {
    if (body.kind === 'json') return { ...body, value: this.json(body.value) };
    if (body.kind === 'form') return { ...body, fields: this.#texts(body.fields) };
    if (body.kind === 'text') return { ...body, text: this.text(body.text) };
    const fields = body.fields.map((field) => (field.file ? field : { ...field, value: this.#namedText(field.name, field.value) }));
    return { ...body, fields };
  }

  #action(action: Action): Action {
    if (action.kind !== 'chat' && action.kind !== 'request') return action;
    const pathAndHeaders = {
      ...(action.path !== undefined && !this.keepsUrls && { path: this.text(action.path) }),
      ...(action.headers && { headers: this.headers(action.headers) }),
    };
    if (action.kind === 'chat') return { ...action, ...pathAndHeaders, fields: this.#fields(action.fields) };
    const { query, body } = action;
    return {
      ...action,
      ...pathAndHeaders,
      ...(query && !this.keepsUrls && { query: this.#texts(query) }),
      ...(body && { body: this.#body(body) }),
    };
  }
}
