import { allChecks, checkById } from '../../src/checks/registry.js';
import type { Check } from '../../src/engine/check.js';

/** Returns the checks with these ids, in the order in which they run. */
export function checksNamed(...ids: readonly string[]): readonly Check[] {
  const unknown = ids.find((id) => checkById(id) === undefined);
  if (unknown !== undefined)
    throw new Error(`Failed to find the check ${unknown}: there is none. Please take an id from checks/registry.ts.`);
  return allChecks.filter(({ id }) => ids.includes(id));
}
