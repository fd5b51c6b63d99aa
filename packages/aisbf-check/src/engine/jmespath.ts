import { compile, TreeInterpreter } from '@jmespath-community/jmespath';
import { messageOf } from '../model/message-of.js';
import { type PlainJson, toJson } from './json.js';

export type Projection = { readonly value: PlainJson } | { readonly error: string };

/** JavaScript and JMESPath sort strings in the same order, unless a string has UTF-16 surrogates (as an emoji does). */
const isTextWithoutSurrogates = (value: unknown): value is string => typeof value === 'string' && !/[\ud800-\udfff]/.test(value);

/**
 * Evaluates a compiled expression. For `sort(LIST)` on strings it uses JavaScript's own sort, because the library takes seconds to sort the ids of
 * thousands of models.
 */
function search(expression: ReturnType<typeof compile>, json: PlainJson): unknown {
  const isSortCall = expression.type === 'Function' && expression.name === 'sort';
  const [listArgument, ...extraArguments] = isSortCall ? expression.children : [];
  if (listArgument === undefined || extraArguments.length > 0) return TreeInterpreter.search(expression, json);
  const list: unknown = TreeInterpreter.search(listArgument, json);
  return Array.isArray(list) && list.every(isTextWithoutSurrogates) ? list.toSorted() : TreeInterpreter.search(expression, json);
}

/** The library has no error classes. It reads the hyphen in `a.my-name` as a minus. */
const NOT_A_NUMBER = /^not-a-number(: undefined)?$/;
const ARITHMETIC_HINT = 'it calculates with a value that is not a number; a name with a hyphen needs double quotes, as in a."my-name"';

/** Applies a JMESPath expression to JSON. Returns an error if a function gets a value of the wrong type, such as `length` of a missing field. */
export function applyExpression(expression: string, json: unknown): Projection {
  try {
    return { value: toJson(search(compile(expression), toJson(json))) };
  } catch (error) {
    const message = messageOf(error);
    return { error: NOT_A_NUMBER.test(message) ? ARITHMETIC_HINT : message };
  }
}
