import { catalogue } from '../findings/catalogue.js';

/** Whether finding `one` is preferred to finding `other` where both explain the same failures. */
export type Outranks = (one: string, other: string) => boolean;

/**
 * Builds the transitive closure of the `outranks` lists in the finding definitions.
 * @throws {Error} if the lists contain a cycle
 */
export function orderOf(stated: Readonly<Record<string, readonly string[]>>): Outranks {
  const below = new Map<string, ReadonlySet<string>>();
  const outrankedBy = (id: string, path: readonly string[]): ReadonlySet<string> => {
    const known = below.get(id);
    if (known !== undefined) return known;
    if (path.includes(id))
      throw new Error(`Failed to order findings: ${[...path, id].join(' outranks ')}. Please remove one of these from their definitions.`);
    const direct = stated[id] ?? [];
    const all = new Set([...direct, ...direct.flatMap((one) => [...outrankedBy(one, [...path, id])])]);
    below.set(id, all);
    return all;
  };
  for (const id of Object.keys(stated)) outrankedBy(id, []);
  return (one, other) => below.get(one)?.has(other) === true;
}

/** The order of the findings in the catalogue. */
export const outranks: Outranks = orderOf(Object.fromEntries(catalogue.map((finding) => [finding.id, finding.outranks ?? []])));
