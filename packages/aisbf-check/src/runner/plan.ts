import { pick } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import type { Check, CheckContext, Cost, StageOf } from '../engine/check.js';
import { costCounter } from '../engine/cost-parts.js';
import { testsSpecStreams } from '../engine/streaming-specs.js';
import { caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import type { InapplicableCheck, Planned } from '../record/events.js';
import { specNameOfCachedAnswer } from '../specs/cached-answer-case.js';
import { declaredSpecNameOf, specNameOf } from '../specs/short-forms.js';
import { contractRequests, declaredContract, testsTokens } from './detect-contract.js';
import type { PlannedCase } from './scheduler/collect-probes.js';
import { spreadIdentities } from './scheduler/spread-identities.js';
import { caseIndexesOfShard, type ShardOf } from './shard.js';
import { describeThrown } from './transports/error-codes.js';

/** A run may repeat requests to tell possible causes of a failure apart. It repeats at most this many. */
export const MAX_REPEATED_REQUESTS = 48;

export type Selection = Readonly<Record<string, readonly string[]>>;

export interface Plan {
  readonly cases: readonly PlannedCase[];
  readonly notApplicable: Planned['notApplicable'];
  readonly worstCase: Cost;
  /** The worst-case cost of each test case, in the order of `cases`. */
  readonly costs: readonly Cost[];
  /** Set if this is the plan of one shard. It lists the indexes (`places`) of the shard's test cases in the plan of the whole run. */
  readonly share?: Planned['share'];
  /** Set if chats were dropped to fit the budget. It is the number of completions that the run would need with all chats. */
  readonly completionsForAll?: number;
}

const fieldOf = (test: TestCase, name: string): string | undefined => {
  if (name === 'spec') return specNameOf(test) ?? specNameOfCachedAnswer(test);
  const fields: Readonly<Record<string, string | undefined>> = { ...test };
  return fields[name];
};

export function isCaseSelected(selection: Selection | undefined, test: TestCase): boolean {
  return Object.entries(selection ?? {}).every(([name, wanted]) => {
    const value = fieldOf(test, name);
    return value !== undefined && wanted.includes(value);
  });
}

/** A quick run never leaves out what the cluster file expects or requires. */
export const isInQuickRun = (cluster: Cluster, test: TestCase, stageOf: StageOf): boolean =>
  stageOf(test) === 'verify' ||
  testsSpecStreams(test) ||
  declaredSpecNameOf(cluster, test) !== undefined ||
  cluster.require?.includes(test.check) === true;

const countDetectionRequests = ({ cluster }: CheckContext, checks: readonly Check[]): number =>
  declaredContract(cluster) === undefined || checks.some(testsTokens) ? contractRequests(cluster).length : 0;

type ReportProblem = (text: string) => void;

/** Calls a check's code. If it throws, the defect is reported and the fallback is returned. */
function guarded<T>(check: Check, action: string, reportProblem: ReportProblem, callCheck: () => T, fallback: T): T {
  try {
    return callCheck();
  } catch (error) {
    reportProblem(`Failed to ${action} ${check.id}: ${describeThrown(error)}. Please report this as a defect of that check.`);
    return fallback;
  }
}

const ignoreProblem: ReportProblem = () => undefined;

const whyNotApplicable = (check: Check, ctx: CheckContext, reportProblem: ReportProblem): string | undefined =>
  guarded(check, 'decide whether to run', reportProblem, () => check.notApplicable(ctx), undefined);

function describeInapplicable(check: Check, why: string, ctx: CheckContext): InapplicableCheck {
  if (check.missingSetting === undefined) return { check: check.id, why };
  return { check: check.id, why, missingSetting: check.missingSetting(ctx) ?? null };
}

function casesOf(check: Check, ctx: CheckContext, selection: Selection | undefined, reportProblem: ReportProblem): readonly TestCase[] {
  const placeholder: readonly TestCase[] = [{ check: check.id }];
  const testCases = guarded(check, 'plan', reportProblem, () => check.cells(ctx), placeholder);
  return testCases.filter((test) => isCaseSelected(selection, test));
}

/** Returns true if the selection leaves any test case. This is cheaper than a whole plan. */
export const selectsAnyCase = (checks: readonly Check[], ctx: CheckContext, selection: Selection | undefined): boolean =>
  checks.some(
    (check) => whyNotApplicable(check, ctx, ignoreProblem) === undefined && casesOf(check, ctx, selection, ignoreProblem).length > 0,
  );

/** Returns the worst-case cost of each test case. A request that several test cases share is counted once. */
function worstCaseCosts(cases: readonly PlannedCase[], ctx: CheckContext, reportProblem: ReportProblem): readonly Cost[] {
  const free: Cost = { requests: 0, completions: 0 };
  const reusedCheckIds = new Set(cases.map(({ check }) => check.asksAs));
  const reusedCaseIds = new Set(cases.filter(({ check }) => reusedCheckIds.has(check.id)).map(({ test }) => caseId(test)));
  const isPaidByOtherCheck = ({ asksAs }: Check, test: TestCase): boolean =>
    asksAs !== undefined && reusedCaseIds.has(caseId({ ...test, check: asksAs }));
  const chargedGroups = new Set<string>();
  const isPaidByEarlierCase = (check: Check, test: TestCase): boolean => {
    const groupName = check.sharesCost?.(test);
    if (groupName === undefined) return false;
    const key = `${check.id} ${groupName}`;
    if (chargedGroups.has(key)) return true;
    chargedGroups.add(key);
    return false;
  };
  const sumUnchargedParts = costCounter();
  const costOf = ({ check, test }: PlannedCase): Cost => {
    if (isPaidByOtherCheck(check, test) || isPaidByEarlierCase(check, test)) return free;
    return sumUnchargedParts(check.worstCaseParts?.(test, ctx) ?? [check.worstCase(test, ctx)]);
  };
  return cases.map((planned) => guarded(planned.check, 'estimate the cost of', reportProblem, () => costOf(planned), free));
}

function planOfShard(
  wholePlan: Pick<Plan, 'cases' | 'costs'>,
  ctx: CheckContext,
  shard: ShardOf,
  reportProblem: ReportProblem,
): Pick<Plan, 'cases' | 'costs' | 'share'> {
  // The plan's costs count a shared chat only for its first test case.
  const maySendChats = ({ check, test }: PlannedCase): boolean =>
    guarded(check, 'estimate the cost of', ignoreProblem, () => check.worstCase(test, ctx).completions > 0, true);
  const indexes = caseIndexesOfShard(ctx, { ...wholePlan, maySendChats }, shard);
  const cases = indexes.flatMap((index) => wholePlan.cases[index] ?? []);
  return { cases, costs: worstCaseCosts(cases, ctx, reportProblem), share: { places: indexes, of: wholePlan.cases.length } };
}

/** A check that throws keeps one test case, so that it is reported as broken and does not vanish. */
export function planRun(
  checks: readonly Check[],
  ctx: CheckContext,
  selection: Selection | undefined,
  reportProblem: ReportProblem,
  shard?: ShardOf,
): Plan {
  const cases: PlannedCase[] = [];
  const notApplicable: InapplicableCheck[] = [];
  for (const check of checks) {
    const why = whyNotApplicable(check, ctx, reportProblem);
    if (why !== undefined) notApplicable.push(describeInapplicable(check, why, ctx));
    else for (const test of casesOf(check, ctx, selection, reportProblem)) cases.push({ check, test });
  }
  const reduced = spreadIdentities(cases, ctx.cluster);
  const affordableCases = reduced?.cases ?? cases;
  const wholePlan = { cases: affordableCases, costs: worstCaseCosts(affordableCases, ctx, reportProblem) };
  const plannedPart = shard === undefined ? wholePlan : planOfShard(wholePlan, ctx, shard, reportProblem);
  const worstCase = {
    // The requests that detect the contract belong to no test case.
    requests: countDetectionRequests(ctx, checks) + plannedPart.costs.reduce((sum, cost) => sum + cost.requests, 0),
    completions: plannedPart.costs.reduce((sum, cost) => sum + cost.completions, 0),
  };
  return { ...plannedPart, notApplicable, worstCase, ...(reduced === undefined ? {} : pick(reduced, ['completionsForAll'])) };
}
