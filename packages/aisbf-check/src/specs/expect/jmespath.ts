import { compile, TreeInterpreter } from '@jmespath-community/jmespath';
import { type PlainJson, toJson } from '../../checks/core/json.js';
import { messageOf } from '../../record/record-error.js';

export type Projection = { readonly value: PlainJson } | { readonly error: string };

/** JavaScript sorts strings without surrogates by code point, as JMESPath does. */
const isPlainText = (value: unknown): value is string => typeof value === 'string' && !/[\ud800-\udfff]/.test(value);

/** The library sorts strings character by character, which takes seconds for the ids of thousands of models. */
function search(expression: ReturnType<typeof compile>, json: PlainJson): unknown {
  const [listed, ...others] = expression.type === 'Function' && expression.name === 'sort' ? expression.children : [];
  if (listed === undefined || others.length > 0) return TreeInterpreter.search(expression, json);
  const list: unknown = TreeInterpreter.search(listed, json);
  return Array.isArray(list) && list.every(isPlainText) ? list.toSorted() : TreeInterpreter.search(expression, json);
}

/** Applies a JMESPath expression. A function fails on a value of another type, such as `length` on a missing field. */
export function applyExpression(expression: string, json: unknown): Projection {
  try {
    return { value: toJson(search(compile(expression), toJson(json))) };
  } catch (error) {
    return { error: messageOf(error) };
  }
}
