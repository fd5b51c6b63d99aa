import type { CheckContext, Cost } from '../checks/core/check.js';
import { costCounter, sumOfCosts } from '../checks/core/cost-parts.js';
import { usualCostOf } from '../checks/usual-cost.js';
import type { Plan } from './plan.js';

/** An estimate of what a run sends to a healthy cluster. */
export interface UsualCost {
  readonly total: Cost;
  /** The cost of each test case, in the order of the plan. */
  readonly costs: readonly Cost[];
}

export function usualCostOfPlan({ cells, costs: bounds, worstCase }: Plan, ctx: CheckContext): UsualCost {
  const count = costCounter();
  const costs = cells.map(({ cell }, index) => count(usualCostOf(cell, ctx) ?? bounds.slice(index, index + 1)));
  // The worst case includes the requests that detect the release. They belong to no test case, and every run sends them.
  const detection = worstCase.requests - sumOfCosts(bounds).requests;
  const { requests, completions } = sumOfCosts(costs);
  return {
    total: { requests: Math.min(worstCase.requests, detection + requests), completions: Math.min(worstCase.completions, completions) },
    costs,
  };
}
