import { usualCostOf } from '../checks/usual-cost.js';
import { usualControlChatsCost } from '../engine/chat/chat-cases.js';
import type { CheckContext, Cost, CostPart } from '../engine/check.js';
import { costCounter, sumOfCosts } from '../engine/cost-parts.js';
import { probedNodes } from '../engine/nodes.js';
import { PROBE_REVISION, recordedChoices } from '../engine/recorded-choices.js';
import { type CaseId, caseId } from '../model/case-id.js';
import { isInQuickRun, type Plan } from './plan.js';

export interface UsualCost {
  readonly total: Cost;
  readonly costs: readonly Cost[];
  readonly purposes: readonly { readonly purpose: string; readonly completions: number }[];
}

/**
 * Estimates the cost of a plan on a healthy cluster. The estimate never exceeds the plan's worst case.
 * @param alreadySent the shared parts that no test case is charged for
 */
export function usualCostOfPlan(
  { cells, costs, worstCase }: Plan,
  planningContext: CheckContext,
  isQuick = false,
  alreadySent: readonly CostPart[] = [],
): UsualCost {
  const planned = { cells: cells.map(({ cell }) => cell), sharesChats: isQuick };
  const ctx = { ...planningContext, ...recordedChoices({ probes: PROBE_REVISION, quick: isQuick }, planned) };
  const countCost = costCounter();
  countCost(alreadySent);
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

/** Returns the usual cost of each test case, without the control chats, which a run sends first. */
export function costsAfterControls(plan: Plan, ctx: CheckContext, isQuick: boolean): readonly (Cost & { readonly id: CaseId })[] {
  const controls = probedNodes(ctx.cluster).flatMap(({ id }) => usualControlChatsCost(ctx, id));
  const { costs } = usualCostOfPlan(plan, ctx, isQuick, controls);
  return plan.cells.map(({ cell }, index) => ({ id: caseId(cell), ...sumOfCosts(costs.slice(index, index + 1)) }));
}
