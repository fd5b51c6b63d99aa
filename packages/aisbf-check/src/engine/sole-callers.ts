import type { TestCase } from '../model/test-case.js';

/**
 * Normally every identity calls each of its routes on each node. If the budget is too small for that, only one identity calls a route on
 * a node: the sole caller. This map leads from a node and route ({@link soleCallerKey}) to the id of that identity.
 */
export type SoleCallers = ReadonlyMap<string, string>;

export const soleCallerKey = (node: string, route: string): string => `${node} ${route}`;

interface PlannedCases {
  readonly cells: readonly TestCase[];
  readonly completionsForAll?: number;
}

export function soleCallersIn({ cells, completionsForAll }: PlannedCases): SoleCallers | undefined {
  if (completionsForAll === undefined) return undefined;
  const callers = new Map<string, string>();
  // The list is reversed so that the first test case for a node and route wins.
  // That test case belongs to the `route-matrix` check. Later checks may use other identities.
  for (const { node, identity, route, entry } of cells.toReversed()) {
    const bypassesBalancer = entry === 'direct';
    if (!bypassesBalancer || node === undefined || identity === undefined || route === undefined) continue;
    callers.set(soleCallerKey(node, route), identity);
  }
  return callers;
}
