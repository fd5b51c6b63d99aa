import { usualCostOf } from '../checks/usual-cost.js';
import type { CheckContext, Cost } from '../engine/check.js';
import { costCounter, sumOfCosts } from '../engine/cost-parts.js';
import { isInQuickRun, type Plan } from './plan.js';

export interface UsualCost {
  readonly total: Cost;
  readonly costs: readonly Cost[];
}

/** Estimates the cost of a plan on a healthy cluster. The estimate never exceeds the plan's worst case. */
export function usualCostOfPlan({ cells, costs, worstCase }: Plan, ctx: CheckContext, isQuick = false): UsualCost {
  const countCost = costCounter();
  const usualCosts = cells.map(({ cell }, index) => {
    if (isQuick && !isInQuickRun(ctx.cluster, cell)) return countCost([]);
    const costParts = usualCostOf(cell, ctx) ?? costs.slice(index, index + 1);
    return countCost(costParts);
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
  };
}
