import { mapValues, omit } from 'es-toolkit';
import { jsonIn } from '../../contracts/captured-value.js';
import { applyExpression } from '../../engine/jmespath.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { SqlResponse } from '../../model/observation.js';
import type { Matcher } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';

// MySQL returns a BOOLEAN as 1 or 0, and prints DECIMAL and JSON as text. A spec may write either form of such a value.

function valueAt(expression: string, response: SqlResponse): Json {
  const projection = applyExpression(expression, jsonIn(response));
  return 'value' in projection ? projection.value : null;
}

/** Converts an expected value to the types of the received one. `text` is the received value with its columns as text. */
function alignValue(expected: Json, typed: Json | undefined, text: Json | undefined): Json {
  if (typeof expected === 'boolean' && typeof typed === 'number' && typed === text) return Number(expected);
  if (typeof expected === 'string' && expected === text) return typed ?? expected;
  if (isJsonList(typed) && isJsonList(text)) {
    if (isJsonList(expected)) return expected.map((item, index) => alignValue(item, typed[index], text[index]));
    return typed.reduce<Json>((item, typedItem, index) => alignValue(item, typedItem, text[index]), expected);
  }
  if (!isJsonObject(expected) || !isJsonObject(typed) || !isJsonObject(text)) return expected;
  return mapValues(expected, (value, column) => alignValue(value, typed[column], text[column]));
}

function alignMatcher(matcher: Matcher, align: (expected: Json) => Json): Matcher {
  const { equals, contains, oneOf, not } = matcher;
  return {
    ...matcher,
    ...(equals !== undefined && { equals: align(equals) }),
    ...(contains !== undefined && { contains: align(contains) }),
    ...(oneOf && { oneOf: oneOf.map(align) }),
    ...(not && { not: alignMatcher(not, align) }),
  };
}

function searchesText({ matches, contains, not }: Matcher, typed: Json): boolean {
  if (matches !== undefined) return true;
  if (typeof contains === 'string' && !isJsonList(typed)) return true;
  return not !== undefined && searchesText(not, typed);
}

/** Returns the rows and the matcher in the form in which they can be compared. */
export function alignWithRows(response: SqlResponse, expression: string, matcher: Matcher): { response: SqlResponse; matcher: Matcher } {
  const asText = omit(response, ['columnTypes']);
  const [typed, text] = [valueAt(expression, response), valueAt(expression, asText)];
  if (typeof text === 'string' && typeof typed !== 'string' && searchesText(matcher, typed)) return { response: asText, matcher };
  return { response, matcher: alignMatcher(matcher, (expected) => alignValue(expected, typed, text)) };
}
