import { partition } from 'es-toolkit';
import type { CheckCatalogue } from '../engine/catalogue.js';
import type { Check, CheckContext, Cost } from '../engine/check.js';
import { sumOfCosts } from '../engine/cost-parts.js';
import { specCalls } from '../engine/spec-calls.js';
import type { TestCase } from '../model/test-case.js';
import type { RunStarted } from '../record/events.js';
import { declaredSpecNameOf } from '../specs/short-forms.js';
import { specOf } from '../specs/spec-of.js';
import { planRun } from './plan.js';
import { usualCostOfPlan } from './usual-cost.js';

/** Declared tests go first, except for specs that may make a provider fail. */
function goesFirst({ cluster }: CheckContext, test: TestCase): boolean {
  const paidSteps = specOf(cluster, test)?.steps.filter(({ effect }) => effect === 'spends') ?? [];
  const areHarmless = paidSteps.every((step) => specCalls(cluster).some((call) => call.step === step && call.isChat));
  return areHarmless && declaredSpecNameOf(cluster, test) !== undefined;
}

/** Returns what a run usually spends after its declared tests, if no check calls a spec's route. Those calls must leave that much. */
export function budgetReserve(
  checks: readonly Check[],
  catalogue: CheckCatalogue,
  ctx: CheckContext,
  { selection, shard, quick }: RunStarted,
): Cost {
  const withoutSpecRoutes: CheckContext = { ...ctx, specRoutes: [] };
  const plan = planRun(checks, withoutSpecRoutes, selection, () => undefined, shard);
  // A request that several test cases share is counted for the first one.
  const order = plan.cases.map((one, index) => ({ one, cost: plan.costs[index] ?? sumOfCosts([]) }));
  const [early, late] = partition(order, ({ one }) => goesFirst(ctx, one.test));
  const sorted = [...early, ...late];
  const sortedPlan = { ...plan, cases: sorted.map(({ one }) => one), costs: sorted.map(({ cost }) => cost) };
  return sumOfCosts(usualCostOfPlan(sortedPlan, withoutSpecRoutes, { catalogue, isQuick: quick }).costs.slice(early.length));
}
