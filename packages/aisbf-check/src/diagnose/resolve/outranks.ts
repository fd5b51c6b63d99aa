import { catalogue } from '../findings/catalogue.js';

/** True if the finding `id` is preferred to the finding `otherId` when both explain the same failures. */
export type Outranks = (id: string, otherId: string) => boolean;

/**
 * Makes the preferences between findings transitive: if A outranks B and B outranks C, then A outranks C.
 * @param directlyOutranked maps the id of each finding to the ids that its definition lists under `outranks`
 * @example transitiveOrderOf({ exact: ['vague'], vague: ['vaguer'] })('exact', 'vaguer'); // true
 * @throws {Error} if the lists contain a cycle
 */
export function transitiveOrderOf(directlyOutranked: Readonly<Record<string, readonly string[]>>): Outranks {
  const outrankedIdsById = new Map<string, ReadonlySet<string>>();
  const collectOutranked = (id: string, path: readonly string[]): ReadonlySet<string> => {
    const cached = outrankedIdsById.get(id);
    if (cached !== undefined) return cached;
    if (path.includes(id))
      throw new Error(`Failed to order findings: ${[...path, id].join(' outranks ')}. Please remove one of these from their definitions.`);
    const directIds = directlyOutranked[id] ?? [];
    const indirectIds = directIds.flatMap((directId) => [...collectOutranked(directId, [...path, id])]);
    const outrankedIds = new Set([...directIds, ...indirectIds]);
    outrankedIdsById.set(id, outrankedIds);
    return outrankedIds;
  };
  for (const id of Object.keys(directlyOutranked)) collectOutranked(id, []);
  return (id, otherId) => outrankedIdsById.get(id)?.has(otherId) === true;
}

const outrankedByDefinition = Object.fromEntries(catalogue.map((finding) => [finding.id, finding.outranks ?? []]));

/** The preferences among all built-in findings. */
export const outranks: Outranks = transitiveOrderOf(outrankedByDefinition);
