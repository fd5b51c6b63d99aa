import { attempt, intersectionWith, isEqual, isPlainObject, mergeWith, omit, union } from 'es-toolkit';
import get from 'es-toolkit/compat/get';
import { z } from 'zod';
import { firstCharacters } from './first-characters.js';

// Builds sample values that fit a regular expression or a JSON Schema.

export type JsonValue = z.infer<ReturnType<typeof z.json>>;

/** The sample for each escape of a regular expression, such as `1` for `\d`. */
const SAMPLE_OF_ESCAPE: Readonly<Record<string, string>> = { b: '', d: '1', s: ' ', S: 'a', w: 'a' };
const MAX_SAMPLE_ITEMS = 1000;
const MAX_SAMPLE_VALUES = 20_000;

/** Builds a text that matches a simple regular expression. Returns undefined if the expression is too complex for the steps below. */
export function textMatching(written: string, flags = ''): string | undefined {
  // Specs read a backspace as the word boundary that was written in double quotes.
  const pattern = written.replaceAll('\b', String.raw`\b`);
  const text = pattern
    // `(a|b)` becomes `a`.
    .replaceAll(/\((?:\?:)?([^()|]*)[^()]*\)/g, '$1')
    // `a|b` becomes `a`.
    .replace(/\|.*/s, '')
    // `[abc]` becomes `a`.
    .replaceAll(/\[([^\]])[^\]]*\]/gu, '$1')
    // `\d` becomes `1` and `\.` becomes `.`. Anchors and the quantifiers `*`, `+` and `?` are dropped.
    .replaceAll(/\\(.)|[$^*+?]/g, (_match, escaped = '') => SAMPLE_OF_ESCAPE[String(escaped)] ?? escaped)
    // `a{3}` and `a{3,5}` become `aaa`.
    .replaceAll(/(.)\{(\d{1,3}),?\d*\}/gu, (_match, character: string, count: string) => character.repeat(Number(count)));
  return text.isWellFormed() && new RegExp(pattern, flags).test(text) ? text : undefined;
}

export const SAMPLE_OF_TYPE: Readonly<Record<string, JsonValue>> = {
  string: 'text',
  number: 1,
  integer: 1,
  boolean: true,
  array: [],
  object: {},
};

export const sampleOfPattern = (pattern: string | undefined, flags?: string) =>
  pattern === undefined ? undefined : textMatching(pattern, flags);

const SAMPLE_OF_FORMAT: Readonly<Record<string, string>> = {
  date: '2000-01-01',
  time: '00:00:00Z',
  'date-time': '2000-01-01T00:00:00Z',
  duration: 'P1D',
  email: 'name@example.com',
  uri: 'https://example.com/',
  url: 'https://example.com/',
  hostname: 'example.com',
  ipv4: '192.0.2.1',
  ipv6: '2001:db8::1',
  uuid: '00000000-0000-4000-8000-000000000000',
  uuid4: '00000000-0000-4000-8000-000000000000',
};

export function withLength(sample: JsonValue | undefined, length: JsonValue | undefined): JsonValue | undefined {
  if (typeof length !== 'number' || length > MAX_SAMPLE_ITEMS) return undefined;
  if (typeof sample === 'string') return firstCharacters(sample + 'x'.repeat(Math.max(0, length)), length);
  const items = Array.isArray(sample) ? sample : [];
  return Array.from({ length }, (_item, index) => structuredClone(items[index] ?? items[0] ?? 'text'));
}

const optionalNumber = z.number().optional().catch(undefined);

/** The JSON Schema keywords that are supported. The defaults lead to an array with 1 item, and to the number 1. */
const keywordsSchema = z.object({
  $ref: z.string().optional(),
  const: z.json().optional(),
  enum: z.array(z.json()).optional(),
  examples: z.array(z.json()).catch([]),
  type: z.union([z.string(), z.array(z.string())]).optional(),
  allOf: z.array(z.unknown()).optional(),
  anyOf: z.array(z.unknown()).optional(),
  oneOf: z.array(z.unknown()).optional(),
  properties: z.record(z.string(), z.unknown()).default({}),
  required: z.array(z.string()).catch([]),
  additionalProperties: z.unknown().optional(),
  minProperties: z.number().default(0),
  prefixItems: z.array(z.unknown()).optional(),
  items: z.unknown().optional(),
  minItems: optionalNumber,
  maxItems: z.number().default(MAX_SAMPLE_ITEMS),
  uniqueItems: z.boolean().catch(false),
  minimum: z.number().default(-Infinity),
  maximum: z.number().default(Infinity),
  exclusiveMinimum: optionalNumber,
  exclusiveMaximum: optionalNumber,
  multipleOf: z.number().positive().optional().catch(undefined),
  minLength: z.number().default(0),
  maxLength: z.number().default(Number.MAX_SAFE_INTEGER),
  format: z.string().default(''),
  pattern: z.string().optional(),
});
type Keywords = z.infer<typeof keywordsSchema>;

/** Combines schemas that one value must fit. Where they disagree, the first wins. */
export function mergeSchemas(schemas: readonly unknown[]): object {
  const mergeKeyword = (first: unknown, second: unknown, keyword: string): unknown => {
    if (!Array.isArray(first) || !Array.isArray(second)) return isPlainObject(first) ? undefined : first;
    if (keyword === 'required') return union(first, second);
    const common = intersectionWith(first, second, isEqual);
    return common.length > 0 ? common : first;
  };
  return schemas.filter(isPlainObject).reduce((merged, schema) => mergeWith(merged, structuredClone(schema), mergeKeyword), {});
}

function referenced($ref: string, root: unknown): unknown {
  const [, ...path] = $ref.split('/').map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));
  return path.length === 0 ? root : get(root, path);
}

/** Where a sample is built. */
interface Place {
  readonly root: unknown;
  /** The references that led here. One that comes again has no sample, so a recursive schema ends. */
  readonly followed: readonly string[];
  /** Makes the items of a set differ. */
  readonly variant: number;
  /** Nested lists and shared definitions multiply, so the number of values is limited. */
  readonly budget: { values: number };
}

function sampleNumber(keywords: Keywords, isInteger: boolean, variant: number): number {
  const { minimum, maximum, exclusiveMinimum = -Infinity, exclusiveMaximum = Infinity, multipleOf } = keywords;
  const [low, high] = [Math.max(minimum, exclusiveMinimum), Math.min(maximum, exclusiveMaximum)];
  const step = multipleOf ?? 1;
  const near = Number.isFinite(low) ? low : Math.min(step, high);
  const [above, below] = [Math.ceil(near / step), Math.floor(near / step)];
  const multiples = [above + variant, above + variant + 1, below - variant, below - variant - 1].map((count) => count * step);
  const candidates = isInteger || multipleOf !== undefined ? multiples : [near + variant, ...multiples, low + (high - low) / (2 + variant)];
  return candidates.find((value) => value >= minimum && value <= maximum && value > exclusiveMinimum && value < exclusiveMaximum) ?? near;
}

function sampleText({ minLength, maxLength, format, pattern }: Keywords, variant: number): JsonValue | undefined {
  // JSON Schema reads a pattern as Unicode, but that of a tool's parameter need not be valid as such, or in JavaScript at all.
  const matching = ['u', ''].map((flags) => attempt(() => sampleOfPattern(pattern, flags))[1]).find((text) => text != null);
  if (matching != null) return matching.padEnd(Math.min(minLength, MAX_SAMPLE_ITEMS), matching.at(-1));
  const word = variant === 0 ? 'text' : `${variant}text`;
  return SAMPLE_OF_FORMAT[format] ?? withLength(word, Math.min(MAX_SAMPLE_ITEMS, maxLength, Math.max(minLength, word.length)));
}

function sampleList({ items, prefixItems, minItems, maxItems, uniqueItems }: Keywords, place: Place): JsonValue {
  // Before draft 2020-12, `items` listed the parts of a tuple.
  const tuple: readonly unknown[] = prefixItems ?? (Array.isArray(items) ? items : []);
  const length = Math.min(Math.max(minItems ?? 1, tuple.length), maxItems, MAX_SAMPLE_ITEMS);
  return Array.from({ length }, (_, index) => sampleOf(tuple[index] ?? items, uniqueItems ? { ...place, variant: index } : place)).filter(
    (item) => item !== undefined,
  );
}

function sampleObject({ properties, required, additionalProperties, minProperties }: Keywords, place: Place): JsonValue | undefined {
  const named = union(Object.keys(properties), required);
  const further = Array.from({ length: Math.min(minProperties, MAX_SAMPLE_ITEMS) - named.length }, (_, index) => `key${index + 1}`);
  const sample: [string, JsonValue][] = [];
  for (const key of [...named, ...further]) {
    const value = sampleOf(properties[key] ?? additionalProperties, place);
    if (value !== undefined) sample.push([key, value]);
    // The value around this one may do without it. At the top, an incomplete object is the best value.
    else if (required.includes(key) && place.followed.length > 0) return undefined;
  }
  return Object.fromEntries(sample);
}

/** Returns undefined if the schema has no sample at this place. */
function sampleOf(schema: unknown, place: Place): JsonValue | undefined {
  place.budget.values -= 1;
  if (schema === false || place.budget.values < 0) return undefined;
  const keywords = keywordsSchema.safeParse(schema).data;
  if (keywords === undefined || !isPlainObject(schema)) return null;
  const { $ref, allOf, anyOf, oneOf, enum: choices = [] } = keywords;
  const mergedWith = (parts: readonly unknown[], applied: readonly string[], followed = place.followed) =>
    sampleOf(mergeSchemas([omit(schema, applied), ...parts]), { ...place, followed });
  if ($ref !== undefined || allOf !== undefined) {
    const parts = allOf ?? [];
    const references = [schema, ...parts].flatMap((part) => keywordsSchema.safeParse(part).data?.$ref ?? []);
    if (references.some((reference) => place.followed.includes(reference))) return undefined;
    const inlined = parts.filter(isPlainObject).map((part) => omit(part, ['$ref']));
    const targets = references.map((reference) => referenced(reference, place.root));
    return mergedWith([...inlined, ...targets], ['$ref', 'allOf'], [...place.followed, ...references]);
  }
  if (keywords.const !== undefined) return keywords.const;
  const listedValue = choices[place.variant % choices.length] ?? choices[0] ?? keywords.examples[place.variant];
  if (listedValue !== undefined) return listedValue;
  const alternatives = anyOf ?? oneOf;
  if (alternatives !== undefined)
    return alternatives
      .values()
      .map((alternative) => mergedWith([alternative], [anyOf ? 'anyOf' : 'oneOf']))
      .find((sample) => sample !== undefined);
  // `type` may be a list, of which the first item is used.
  const types = [keywords.type ?? []].flat();
  const hasKeys = Object.keys(keywords.properties).length + keywords.required.length > 0;
  const [type = hasKeys ? 'object' : ''] = types;
  if (type === 'object') return sampleObject(keywords, place) ?? (types.includes('null') ? null : undefined);
  if (type === 'array') return sampleList(keywords, place);
  if (type === 'number' || type === 'integer') return sampleNumber(keywords, type === 'integer', place.variant);
  const isText = type === 'string' || (type === '' && (keywords.pattern !== undefined || keywords.format !== ''));
  return (isText ? sampleText(keywords, place.variant) : SAMPLE_OF_TYPE[type]) ?? null;
}

/** Builds a sample value from the common keywords of a JSON Schema. If it cannot satisfy the schema, it returns its best value. */
export const valueOfSchema = (schema: unknown): JsonValue =>
  sampleOf(schema, { root: schema, followed: [], variant: 0, budget: { values: MAX_SAMPLE_VALUES } }) ?? null;
