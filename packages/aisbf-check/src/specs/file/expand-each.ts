import type { Field } from './field.js';
import { MAX_SPECS } from './spec-limits.js';
import { eachSchema } from './spec-schema.js';
import { type Binding, type Bindings, RUN_VARIABLES, VARIABLE_NAME } from './variables.js';

function checkVariableNames(field: Field): void {
  for (const name of field.keys) {
    if (!VARIABLE_NAME.test(name)) field.get(name).failKey('not a valid variable name; use letters, digits and _');
    if (RUN_VARIABLES.includes(name)) field.get(name).failKey(`{{${name}}} has a value already; choose another name`);
  }
}

const bindingOf = ({ value, asTyped }: Field): Binding => ({ value, asTyped });

/** Returns one empty set of variables if there is no `each`, and an empty list if `each` is invalid. */
export function combinationsOf(each: Field): readonly Bindings[] {
  if (!each.exists) return [new Map()];
  const written = each.read(eachSchema);
  if (written === undefined) return [];
  for (const field of each.items) checkVariableNames(field);
  if (Array.isArray(written)) return each.items.map((row) => new Map(row.keys.map((name) => [name, bindingOf(row.get(name))])));

  const variables = each.keys.map((name) => [name, each.get(name).items.map(bindingOf)] as const);
  const combinationCount = variables.reduce((product, [, values]) => product * values.length, 1);
  if (combinationCount > MAX_SPECS) {
    each.fail(`makes ${combinationCount} specs, which exceeds the limit of ${MAX_SPECS}`);
    return [];
  }
  let combinations: readonly Bindings[] = [new Map()];
  for (const [name, values] of variables) {
    combinations = combinations.flatMap((bindings) => values.map((value) => new Map([...bindings, [name, value]])));
  }
  return combinations;
}
