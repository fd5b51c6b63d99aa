import { isEqual } from 'es-toolkit';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { JsonType, Matcher } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';

// A matcher holds the conditions that a user's YAML test places on a value, such as `{ min: 1, max: 5 }`. This file tests and describes matchers.

const MAX_QUOTE_LENGTH = 200;

/** Returns a value as JSON on one line, truncated if it is long. */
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
  if (typeof value === 'string') return [...value].length;
  if (isJsonList(value)) return value.length;
  return isJsonObject(value) ? Object.keys(value).length : undefined;
}

/** Matches an object partially: `value` needs only the fields of `expected`. Values that are not objects must be equal. */
function hasFields(value: Json | undefined, expected: Json): boolean {
  if (!isJsonObject(value) || !isJsonObject(expected)) return isEqual(value, expected);
  return Object.entries(expected).every(([key, field]) => Object.hasOwn(value, key) && hasFields(value[key], field));
}

/** Looks for a substring in a string, an item in a list, or fields in an object. Returns undefined if the types do not fit. */
function contains(value: Json, part: Json): boolean | undefined {
  if (typeof value === 'string') return typeof part === 'object' ? undefined : value.includes(String(part));
  if (isJsonList(value)) return value.some((item) => hasFields(item, part));
  return isJsonObject(value) && isJsonObject(part) ? hasFields(value, part) : undefined;
}

const negate = (holds: boolean | undefined): boolean | undefined => (holds === undefined ? undefined : !holds);

/**
 * Tests a value against all conditions of a matcher. Returns undefined if a condition does not apply to the type of the value.
 * The result stays undefined under `not`. Otherwise `not: { contains: x }` would pass on a misspelt field, whose value is null.
 */
export function meetsMatcher(value: Json, matcher: Matcher): boolean | undefined {
  const { equals, matches, oneOf, min, max, length, type, not } = matcher;
  const number = typeof value === 'number' ? value : undefined;
  const size = lengthOf(value);
  // Each result is true if the condition is absent or met, false if it is not met, and undefined if it does not apply.
  const results = [
    equals === undefined || isEqual(value, equals),
    matches === undefined || (typeof value === 'string' ? new RegExp(matches).test(value) : undefined),
    matcher.contains === undefined || contains(value, matcher.contains),
    oneOf === undefined || oneOf.some((allowed) => isEqual(value, allowed)),
    min === undefined || (number === undefined ? undefined : number >= min),
    max === undefined || (number === undefined ? undefined : number <= max),
    length === undefined || (size === undefined ? undefined : meetsMatcher(size, length)),
    type === undefined || typeOf(value) === type,
    not === undefined || negate(meetsMatcher(value, not)),
  ];
  return results.includes(undefined) ? undefined : results.every(Boolean);
}

/** Returns true if a matcher compares with numbers. The caller then converts the text of an HTTP header to a number. */
export function isNumeric({ equals, oneOf = [], min, max, type, not }: Matcher): boolean {
  const hasNumber = [equals, min, max, ...oneOf].some((value) => typeof value === 'number');
  if (hasNumber || type === 'number') return true;
  return not !== undefined && isNumeric(not);
}

/** Describes a matcher so that it completes "expected X ...", such as `to be 768` or `to contain "a" and to match /b/`. */
export function describeMatcher({ equals, matches, contains: part, oneOf, min, max, length, type, not }: Matcher): string {
  const conditions = [
    equals !== undefined && `to be ${quote(equals)}`,
    type !== undefined && `to be of type ${type}`,
    matches !== undefined && `to match /${matches}/`,
    part !== undefined && `to contain ${quote(part)}`,
    oneOf !== undefined && `to be one of ${quote(oneOf)}`,
    min !== undefined && `to be at least ${min}`,
    max !== undefined && `to be at most ${max}`,
    length !== undefined && describeMatcher(length).replaceAll('to be ', 'to have a length of '),
    not !== undefined && `not ${describeMatcher(not)}`,
  ];
  return conditions.filter(Boolean).join(' and ');
}
