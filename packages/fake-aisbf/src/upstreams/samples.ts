import { attempt, intersectionWith, isEqual, isPlainObject, mergeWith, union } from 'es-toolkit';
import get from 'es-toolkit/compat/get';
import { z } from 'zod';
import { firstCharacters } from './first-characters.js';

// Builds sample values that fit a regular expression or a JSON Schema.

export type JsonValue = z.infer<ReturnType<typeof z.json>>;

/** The sample for each escape of a regular expression, such as `1` for `\d`. */
const SAMPLE_OF_ESCAPE: Readonly<Record<string, string>> = { b: '', d: '1', s: ' ', S: 'a', w: 'a' };
const MAX_SAMPLE_ITEMS = 1000;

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
  ipv4: '192.0.2.1',
  ipv6: '2001:db8::1',
  uuid: '00000000-0000-4000-8000-000000000000',
};

export function withLength(sample: JsonValue | undefined, length: JsonValue | undefined): JsonValue | undefined {
  if (typeof length !== 'number' || length > MAX_SAMPLE_ITEMS) return undefined;
  if (typeof sample === 'string') return firstCharacters(sample + 'x'.repeat(Math.max(0, length)), length);
  const items = Array.isArray(sample) ? sample : [];
  return Array.from({ length }, (_item, index) => structuredClone(items[index] ?? items[0] ?? 'text'));
}

/** The JSON Schema keywords that are supported. The defaults lead to an array with 1 item, and to the number 1. */
const keywordsSchema = z.object({
  $ref: z.string().optional(),
  const: z.json().optional(),
  enum: z.array(z.json()).optional(),
  examples: z.array(z.json()).optional(),
  type: z.union([z.string(), z.array(z.string())]).optional(),
  anyOf: z.array(z.unknown()).optional(),
  oneOf: z.array(z.unknown()).optional(),
  properties: z.record(z.string(), z.unknown()).optional(),
  required: z.array(z.string()).default([]),
  items: z.unknown().optional(),
  minItems: z.number().default(1),
  minimum: z.number().optional(),
  maximum: z.number().default(1),
  exclusiveMinimum: z.number().optional(),
  minLength: z.number().default(0),
  maxLength: z.number().default(Number.MAX_SAFE_INTEGER),
  format: z.string().default(''),
  pattern: z.string().optional(),
  allOf: z.array(z.unknown()).optional(),
});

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

const referenced = ($ref: string, root: unknown): unknown => get(root, $ref.split('/').slice(1));

/** Builds a sample value from the common keywords of a JSON Schema. */
export function valueOfSchema(schema: unknown, root = schema, followed: readonly string[] = []): JsonValue {
  const keywords = keywordsSchema.safeParse(schema).data;
  if (keywords === undefined) return null;
  const { $ref } = keywords;
  if ($ref !== undefined) return followed.includes($ref) ? null : valueOfSchema(referenced($ref, root), root, [...followed, $ref]);
  if (keywords.allOf !== undefined && isPlainObject(schema)) {
    const references = keywords.allOf.flatMap((part) => keywordsSchema.safeParse(part).data?.$ref ?? []);
    if (references.some((reference) => followed.includes(reference))) return null;
    const parts = [{ ...schema, allOf: undefined }, ...keywords.allOf, ...references.map((reference) => referenced(reference, root))];
    return valueOfSchema({ ...mergeSchemas(parts), $ref: undefined }, root, [...followed, ...references]);
  }
  const listedValue = keywords.const ?? keywords.enum?.[0] ?? keywords.examples?.[0];
  if (listedValue !== undefined) return listedValue;
  const {
    properties = {},
    required,
    items,
    minItems,
    minimum,
    maximum,
    exclusiveMinimum,
    minLength,
    maxLength,
    format,
    pattern,
  } = keywords;
  const keys = [...Object.keys(properties), ...required];
  if (keys.length > 0) return Object.fromEntries(keys.map((key) => [key, valueOfSchema(properties[key], root, followed)]));
  const alternative = (keywords.anyOf ?? keywords.oneOf)?.[0];
  if (alternative !== undefined) return valueOfSchema(alternative, root, followed);
  // `type` may be a list, of which the first item is used.
  const [type = ''] = [keywords.type ?? []].flat();
  if (type === 'array') return Array.from({ length: Math.min(minItems, MAX_SAMPLE_ITEMS) }, () => valueOfSchema(items, root, followed));
  if (type === 'number' || type === 'integer')
    return minimum ?? (exclusiveMinimum === undefined ? Math.min(1, maximum) : exclusiveMinimum + 1);
  const ofType = type === 'string' ? withLength('text', Math.min(maxLength, Math.max(minLength, 'text'.length))) : SAMPLE_OF_TYPE[type];
  // JSON Schema reads a pattern as Unicode, but that of a tool's parameter need not be valid as such.
  const [, unicodeSample] = attempt(() => sampleOfPattern(pattern, 'u'));
  return unicodeSample ?? sampleOfPattern(pattern) ?? SAMPLE_OF_FORMAT[format] ?? ofType ?? null;
}
