import { catalogue } from '../findings/catalogue.js';

/** Tests whether the finding with the id `id` is preferred to the one with `otherId`, if both explain the same failures. */
export type Outranks = (id: string, otherId: string) => boolean;

/**
 * Makes the preferences between findings transitive: if A outranks B and B outranks C, then A outranks C.
 * @param directlyOutranked maps the id of each finding to the ids that its definition lists under `outranks`
 * @throws {Error} if the lists contain a cycle
 */
export function orderOf(directlyOutranked: Readonly<Record<string, readonly string[]>>): Outranks {
  const outrankedIdsById = new Map<string, ReadonlySet<string>>();
  const collectOutranked = (id: string, path: readonly string[]): ReadonlySet<string> => {
    const known = outrankedIdsById.get(id);
    if (known !== undefined) return known;
    if (path.includes(id))
      throw new Error(`Failed to order findings: ${[...path, id].join(' outranks ')}. Please remove one of these from their definitions.`);
    const direct = directlyOutranked[id] ?? [];
    const all = new Set([...direct, ...direct.flatMap((directId) => [...collectOutranked(directId, [...path, id])])]);
    outrankedIdsById.set(id, all);
    return all;
  };
  for (const id of Object.keys(directlyOutranked)) collectOutranked(id, []);
  return (id, otherId) => outrankedIdsById.get(id)?.has(otherId) === true;
}

/** The preferences between all findings that this tool defines. */
export const outranks: Outranks = orderOf(Object.fromEntries(catalogue.map((finding) => [finding.id, finding.outranks ?? []])));
