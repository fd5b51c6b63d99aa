import { isEqualWith } from 'es-toolkit';
import { type PlainJson, toJson } from '../../engine/json.js';
import { parseJson } from '../../model/json-text.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { JsonType } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';

const MAX_QUOTE_LENGTH = 200;

export const isQuotedInFull = (value: Json): boolean => JSON.stringify(value).length <= MAX_QUOTE_LENGTH;

export function quote(value: Json): string {
  const text = JSON.stringify(value);
  return text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH).toWellFormed()}…` : text;
}

export function typeOf(value: Json): JsonType {
  if (value === null) return 'null';
  if (isJsonList(value)) return 'array';
  if (typeof value === 'string') return 'string';
  if (typeof value === 'number') return 'number';
  return typeof value === 'boolean' ? 'boolean' : 'object';
}

export function lengthOf(value: Json): number | undefined {
  if (typeof value === 'string') return [...value.normalize()].length;
  if (isJsonList(value)) return value.length;
  return isJsonObject(value) ? Object.keys(value).length : undefined;
}

const TYPE_NAMES: Readonly<Record<JsonType, string>> = {
  null: 'null',
  array: 'a list',
  string: 'a text',
  number: 'a number',
  boolean: 'a boolean',
  object: 'a map',
};

export const typeNameOf = (value: Json): string => TYPE_NAMES[typeOf(value)];

/** `ü` may be one character, or `u` and a mark. Texts are compared in the composed form, NFC. */
export const folded = (text: string, ignoreCase: boolean): string => (ignoreCase ? text.toLowerCase() : text).normalize();

/** Changes every text in a value, except the keys of maps. */
export function mapTexts(value: Json, change: (text: string) => string): Json {
  if (typeof value === 'string') return change(value);
  if (isJsonList(value)) return value.map((item) => mapTexts(item, change));
  return isJsonObject(value) ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapTexts(item, change)])) : value;
}

export const isSame = (value: Json | undefined, other: Json, ignoreCase: boolean): boolean =>
  isEqualWith(value, other, (a, b) =>
    typeof a === 'string' && typeof b === 'string' ? folded(a, ignoreCase) === folded(b, ignoreCase) : undefined,
  );

/** Matches a map partially: `value` needs only the fields of `expected`. Other values must be equal. */
export function hasFields(value: Json | undefined, expected: Json, ignoreCase: boolean): boolean {
  if (!isJsonObject(value) || !isJsonObject(expected)) return isSame(value, expected, ignoreCase);
  return Object.entries(expected).every(([key, field]) => Object.hasOwn(value, key) && hasFields(value[key], field, ignoreCase));
}

export const hasItem = (list: readonly Json[], expected: Json, ignoreCase: boolean): boolean =>
  list.some((item) => hasFields(item, expected, ignoreCase));

export function parsedOrUndefined(text: string): PlainJson | undefined {
  try {
    return toJson(parseJson(text));
  } catch {
    // The caller reports the text that is not JSON.
    return undefined;
  }
}
