import type { TestCase } from '../../model/test-case.js';

/** Maps each node and route ({@link soleCallerKey}) to the only identity that calls it. This keeps a run within a small budget. */
export type SoleCallers = ReadonlyMap<string, string>;

export const soleCallerKey = (node: string, route: string): string => `${node} ${route}`;

interface PlannedCases {
  readonly cells: readonly TestCase[];
  readonly completionsForAll?: number;
}

/** Returns the sole callers of a plan that was reduced to fit the budget, or undefined if every identity calls its routes. */
export function soleCallersIn({ cells, completionsForAll }: PlannedCases): SoleCallers | undefined {
  if (completionsForAll === undefined) return undefined;
  const direct = cells.flatMap(({ node, identity, route, entry }): [string, string][] =>
    node === undefined || identity === undefined || route === undefined || entry !== 'direct'
      ? []
      : [[soleCallerKey(node, route), identity]],
  );
  // Reversed so that the first entry for a key wins. It comes from `route-matrix`, while `streaming` may use another identity.
  return new Map(direct.toReversed());
}
