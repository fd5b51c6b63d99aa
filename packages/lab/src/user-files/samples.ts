import { z } from 'zod';
import type { Assertion } from './spec-calls.js';

export type Matcher = Extract<Assertion, { kind: 'header' }>['matcher'];
export type JsonValue = z.infer<ReturnType<typeof z.json>>;

/** Builds a text that matches a simple regular expression, from its first alternatives. Returns undefined if the attempt does not match. */
export function textMatching(pattern: string): string | undefined {
  const text = pattern
    .replaceAll(/\((?:\?:)?([^()|]*)[^()]*\)/g, '$1')
    .replace(/\|.*/s, '')
    .replaceAll(/\[([^\]])[^\]]*\]/g, '$1')
    .replaceAll(/\\(.)|[$^*+?]/g, (_match, escaped = '') => ({ b: '', d: '1', s: ' ', S: 'a', w: 'a' })[String(escaped)] ?? escaped)
    .replaceAll(/(.)\{(\d{1,3}),?\d*\}/g, (_match, character: string, count: string) => character.repeat(Number(count)));
  return new RegExp(pattern).test(text) ? text : undefined;
}

const SAMPLE_OF_TYPE: Readonly<Record<string, JsonValue>> = { string: 'text', number: 1, integer: 1, boolean: true, array: [], object: {} };

/** Returns a sample value for a spec's matcher, if the matcher implies one. */
export function valueMatching({ equals, oneOf, contains, matches, min, max, type }: Matcher): JsonValue | undefined {
  const value = equals ?? oneOf?.[0] ?? contains ?? (matches === undefined ? undefined : textMatching(matches)) ?? min ?? max;
  return z.json().optional().parse(value) ?? SAMPLE_OF_TYPE[type ?? ''];
}

const keywordsSchema = z.object({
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

/** Builds a sample value from the common keywords of a JSON Schema. It ignores `$ref` and `format`. */
export function valueOfSchema(schema: unknown): JsonValue {
  const keywords = keywordsSchema.safeParse(schema).data;
  if (keywords === undefined) return null;
  const named = keywords.const ?? keywords.enum?.[0] ?? keywords.examples?.[0];
  if (named !== undefined) return named;
  const { properties = {}, required, items, minItems, minimum, maximum, pattern } = keywords;
  const keys = [...Object.keys(properties), ...required];
  if (keys.length > 0) return Object.fromEntries(keys.map((key) => [key, valueOfSchema(properties[key])]));
  const alternative = (keywords.anyOf ?? keywords.oneOf)?.[0];
  if (alternative !== undefined) return valueOfSchema(alternative);
  const [type = ''] = [keywords.type ?? []].flat();
  if (type === 'array') return Array.from({ length: Math.min(minItems, 1000) }, () => valueOfSchema(items));
  if (type === 'number' || type === 'integer') return minimum ?? Math.min(1, maximum);
  return (pattern === undefined ? undefined : textMatching(pattern)) ?? SAMPLE_OF_TYPE[type] ?? null;
}
