import { catalogue } from '../findings/catalogue.js';

/** Whether finding `one` is preferred to finding `other` where both explain the same failures. */
export type Outranks = (one: string, other: string) => boolean;

/**
 * The partial order that definitions state under `outranks`, with what follows from it: a finding also outranks what those below it outrank.
 * @throws {Error} if a finding outranks itself in the end
 */
export function orderOf(stated: Readonly<Record<string, readonly string[]>>): Outranks {
  const below = new Map<string, ReadonlySet<string>>();
  const belowOf = (id: string, above: readonly string[]): ReadonlySet<string> => {
    const known = below.get(id);
    if (known !== undefined) return known;
    if (above.includes(id))
      throw new Error(`Failed to order findings: ${[...above, id].join(' outranks ')}. Please remove one of these from their definitions.`);
    const direct = stated[id] ?? [];
    const all = new Set([...direct, ...direct.flatMap((one) => [...belowOf(one, [...above, id])])]);
    below.set(id, all);
    return all;
  };
  for (const id of Object.keys(stated)) belowOf(id, []);
  return (one, other) => below.get(one)?.has(other) === true;
}

/** The order of the findings in the catalogue. */
export const outranks: Outranks = orderOf(Object.fromEntries(catalogue.map((finding) => [finding.id, finding.outranks ?? []])));
