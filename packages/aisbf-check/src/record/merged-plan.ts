import { pick } from 'es-toolkit';
import type { Planned, RunRecord } from './events.js';

export function mergedPlan(parts: readonly RunRecord[]): Planned | undefined {
  const plans = parts.map(({ planned }) => planned).filter((plan) => plan !== undefined);
  const [first] = plans;
  if (first === undefined) return undefined;
  const sum = (countIn: (planned: Planned) => number): number => plans.reduce((total, planned) => total + countIn(planned), 0);
  return {
    type: 'planned',
    cells: mergeInPlanOrder(plans, ({ cells: cases }) => cases),
    notApplicable: first.notApplicable,
    worstCase: { requests: sum(({ worstCase }) => worstCase.requests), completions: sum(({ worstCase }) => worstCase.completions) },
    ...pick(first, ['completionsForAll']),
  };
}

/**
 * Concatenates one list from each part. Each list has one item for each test case of its part. A shard stores the indexes of its test
 * cases in the plan of the whole run (`share.places`), and its items are sorted by those indexes. Items without an index come last.
 */
export function mergeInPlanOrder<P extends { readonly share?: Planned['share'] }, T>(
  parts: readonly P[],
  itemsOf: (part: P) => readonly T[],
): readonly T[] {
  const byPlanIndex = new Map<number, T>();
  const unindexed: T[] = [];
  for (const part of parts) {
    for (const [index, item] of itemsOf(part).entries()) {
      const planIndex = part.share?.places[index];
      if (planIndex === undefined) unindexed.push(item);
      else byPlanIndex.set(planIndex, item);
    }
  }
  const sorted = [...byPlanIndex].sort(([a], [b]) => a - b).map(([, item]) => item);
  return [...sorted, ...unindexed];
}
