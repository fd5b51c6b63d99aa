import get from 'es-toolkit/compat/get';
import { z } from 'zod';
import type { Assertion } from './spec-calls.js';

// Builds sample values that satisfy the assertions of a user's test scenario, so that the fake providers can return them.

/** The conditions that an assertion sets for a value, such as `equals` or `min`. All kinds of assertion share this type. */
export type Matcher = Extract<Assertion, { kind: 'header' }>['matcher'];
export type JsonValue = z.infer<ReturnType<typeof z.json>>;

/** The sample for each escape of a regular expression, such as `1` for `\d`. */
const SAMPLE_OF_ESCAPE: Readonly<Record<string, string>> = { b: '', d: '1', s: ' ', S: 'a', w: 'a' };
const MAX_SAMPLE_ITEMS = 1000;

/** Builds a text that matches a simple regular expression. Returns undefined if the expression is too complex for the steps below. */
export function textMatching(written: string): string | undefined {
  // Specs read a backspace as the word boundary that was written in double quotes.
  const pattern = written.replaceAll('\b', String.raw`\b`);
  const text = pattern
    // `(a|b)` becomes `a`.
    .replaceAll(/\((?:\?:)?([^()|]*)[^()]*\)/g, '$1')
    // `a|b` becomes `a`.
    .replace(/\|.*/s, '')
    // `[abc]` becomes `a`.
    .replaceAll(/\[([^\]])[^\]]*\]/g, '$1')
    // `\d` becomes `1` and `\.` becomes `.`. Anchors and the quantifiers `*`, `+` and `?` are dropped.
    .replaceAll(/\\(.)|[$^*+?]/g, (_match, escaped = '') => SAMPLE_OF_ESCAPE[String(escaped)] ?? escaped)
    // `a{3}` and `a{3,5}` become `aaa`.
    .replaceAll(/(.)\{(\d{1,3}),?\d*\}/g, (_match, character: string, count: string) => character.repeat(Number(count)));
  return new RegExp(pattern).test(text) ? text : undefined;
}

const SAMPLE_OF_TYPE: Readonly<Record<string, JsonValue>> = { string: 'text', number: 1, integer: 1, boolean: true, array: [], object: {} };

const sampleOfPattern = (pattern: string | undefined) => (pattern === undefined ? undefined : textMatching(pattern));

const noSample = (): undefined => undefined;

/** The sample that each condition implies, the most exact first. A condition without an entry here does not compile. */
const SAMPLE_OF_CONDITION: Readonly<Record<keyof Matcher, (matcher: Matcher) => unknown>> = {
  equals: ({ equals }) => equals,
  oneOf: ({ oneOf }) => oneOf?.[0],
  contains: ({ contains }) => contains,
  matches: ({ matches }) => sampleOfPattern(matches),
  min: ({ min }) => min,
  max: ({ max }) => max,
  type: ({ type }) => SAMPLE_OF_TYPE[type ?? ''],
  length: noSample,
  not: noSample,
  exists: noSample,
  ignoreCase: noSample,
};

/** Returns a sample value for a spec's matcher, if the matcher implies one. */
export function valueMatching(matcher: Matcher): JsonValue | undefined {
  const samples = Object.values(SAMPLE_OF_CONDITION).map((sampleOf) => sampleOf(matcher));
  return z
    .json()
    .optional()
    .parse(samples.find((sample) => sample != null));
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
  pattern: z.string().optional(),
});

/** Builds a sample value from the common keywords of a JSON Schema. It ignores `format`. */
export function valueOfSchema(schema: unknown, root = schema, followed: readonly string[] = []): JsonValue {
  const keywords = keywordsSchema.safeParse(schema).data;
  if (keywords === undefined) return null;
  const { $ref } = keywords;
  if ($ref !== undefined)
    return followed.includes($ref) ? null : valueOfSchema(get(root, $ref.split('/').slice(1)), root, [...followed, $ref]);
  const listedValue = keywords.const ?? keywords.enum?.[0] ?? keywords.examples?.[0];
  if (listedValue !== undefined) return listedValue;
  const { properties = {}, required, items, minItems, minimum, maximum, pattern } = keywords;
  const keys = [...Object.keys(properties), ...required];
  if (keys.length > 0) return Object.fromEntries(keys.map((key) => [key, valueOfSchema(properties[key], root, followed)]));
  const alternative = (keywords.anyOf ?? keywords.oneOf)?.[0];
  if (alternative !== undefined) return valueOfSchema(alternative, root, followed);
  // `type` may be a list, of which the first item is used.
  const [type = ''] = [keywords.type ?? []].flat();
  if (type === 'array') return Array.from({ length: Math.min(minItems, MAX_SAMPLE_ITEMS) }, () => valueOfSchema(items, root, followed));
  if (type === 'number' || type === 'integer') return minimum ?? Math.min(1, maximum);
  return sampleOfPattern(pattern) ?? SAMPLE_OF_TYPE[type] ?? null;
}
