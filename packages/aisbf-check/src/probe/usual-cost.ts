import { usualCostOf } from '../checks/usual-cost.js';
import type { CheckContext, Cost, CostPart } from '../engine/check.js';
import { costCounter, sumOfCosts } from '../engine/cost-parts.js';
import { PROBE_REVISION, recordedChoices } from '../engine/recorded-choices.js';
import { isInQuickRun, type Plan } from './plan.js';

export interface UsualCost {
  readonly total: Cost;
  readonly costs: readonly Cost[];
  readonly purposes: readonly { readonly purpose: string; readonly completions: number }[];
}

/** Estimates the cost of a plan on a healthy cluster. The estimate never exceeds the plan's worst case. */
export function usualCostOfPlan({ cells, costs, worstCase }: Plan, planningContext: CheckContext, isQuick = false): UsualCost {
  const planned = { cells: cells.map(({ cell }) => cell), sharesChats: isQuick };
  const ctx = { ...planningContext, ...recordedChoices({ probes: PROBE_REVISION, quick: isQuick }, planned) };
  const countCost = costCounter();
  const purposes = new Map<string, number>();
  const usualCosts = planned.cells.map((cell, index) => {
    if (isQuick && !isInQuickRun(ctx.cluster, cell)) return countCost([]);
    const costParts: readonly CostPart[] = usualCostOf(cell, ctx) ?? costs.slice(index, index + 1);
    const counted = costParts.map((part) => ({ purpose: part.purpose ?? `the check ${cell.check}`, ...countCost([part]) }));
    for (const { purpose, completions } of counted) if (completions > 0) purposes.set(purpose, (purposes.get(purpose) ?? 0) + completions);
    return sumOfCosts(counted);
  });
  // The worst case includes the requests that detect the AISBF release. They belong to no test case, and every run sends them.
  const detectionRequests = worstCase.requests - sumOfCosts(costs).requests;
  const { requests, completions } = sumOfCosts(usualCosts);
  return {
    total: {
      requests: Math.min(worstCase.requests, detectionRequests + requests),
      completions: Math.min(worstCase.completions, completions),
    },
    costs: usualCosts,
    purposes: [...purposes].map(([purpose, count]) => ({ purpose, completions: count })).toSorted((a, b) => b.completions - a.completions),
  };
}
