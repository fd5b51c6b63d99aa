import { compile } from '@jmespath-community/jmespath';
import { type PlainJson, toJson } from '../../checks/core/json.js';
import { project } from '../../checks/scenarios/agreement/value.js';
import { messageOf } from '../../record/record-error.js';

export type Projection = { readonly value: PlainJson } | { readonly error: string };

/** Applies a JMESPath expression. A function fails on a value of another type, such as `length` on a missing field. */
export function applyExpression(expression: string, json: unknown): Projection {
  try {
    return { value: toJson(project(compile(expression), toJson(json))) };
  } catch (error) {
    return { error: messageOf(error) };
  }
}
