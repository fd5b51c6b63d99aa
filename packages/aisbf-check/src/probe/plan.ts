import { pick } from 'es-toolkit';
import type { Check, CheckContext, Cost } from '../checks/core/check.js';
import { costCounter } from '../checks/core/cost-parts.js';
import { caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import type { Planned } from '../record/events.js';
import { specNameOf } from '../specs/short-forms.js';
import { contractRequests, declaredContract, testsTokens } from './detect-contract.js';
import type { PlannedCase } from './scheduler/collect-probes.js';
import { spreadIdentities } from './scheduler/spread-identities.js';
import { caseIndexesOfShard, type ShardOf } from './shard.js';
import { describeThrown } from './transports/error-codes.js';

/** A run repeats at most this many requests to decide between competing explanations. */
export const MAX_REPEATED_REQUESTS = 48;

/** Maps fields of a test case to the wanted values. A test case that lacks a listed field is not selected. */
export type Selection = Readonly<Record<string, readonly string[]>>;

/** The test cases of a run, and the most that they can send. */
export interface Plan {
  /** The test cases. Each item holds a check and one of its test cases (`cell`). */
  readonly cells: readonly PlannedCase[];
  readonly notApplicable: Planned['notApplicable'];
  readonly worstCase: Cost;
  /** The worst-case cost of each test case, in the order of `cells`. */
  readonly costs: readonly Cost[];
  /** Set if this is the plan of one shard. It lists the indexes (`places`) of the shard's test cases in the plan of the whole run. */
  readonly share?: Planned['share'];
  /** Set if chats were dropped to fit the budget. It is the number of completions that would have covered all of them. */
  readonly completionsForAll?: number;
}

const fieldOf = (testCase: TestCase, name: string): string | undefined => {
  if (name === 'spec') return specNameOf(testCase);
  const fields: Readonly<Record<string, string | undefined>> = { ...testCase };
  return fields[name];
};

/** Returns true if the selection includes the test case. Its keys are `spec` and the fields of {@link TestCase}. */
export function isCaseSelected(selection: Selection | undefined, testCase: TestCase): boolean {
  return Object.entries(selection ?? {}).every(([name, wanted]) => {
    const value = fieldOf(testCase, name);
    return value !== undefined && wanted.includes(value);
  });
}

const countDetectionRequests = ({ cluster }: CheckContext, checks: readonly Check[]): number =>
  declaredContract(cluster) === undefined || checks.some(testsTokens) ? contractRequests(cluster).length : 0;

type ReportProblem = (text: string) => void;

/** Calls a check's code. If it throws, the defect is reported and the fallback is returned. */
function guarded<T>(check: Check, action: string, problem: ReportProblem, work: () => T, fallback: T): T {
  try {
    return work();
  } catch (error) {
    problem(`Failed to ${action} ${check.id}: ${describeThrown(error)}. Please report this as a defect of that check.`);
    return fallback;
  }
}

const ignoreProblem: ReportProblem = () => undefined;

const whyNotApplicable = (check: Check, ctx: CheckContext, problem: ReportProblem): string | undefined =>
  guarded(check, 'tell whether it applies:', problem, () => check.notApplicable(ctx), undefined);

function casesOf(check: Check, ctx: CheckContext, selection: Selection | undefined, problem: ReportProblem): readonly TestCase[] {
  const placeholder: readonly TestCase[] = [{ check: check.id }];
  const testCases = guarded(check, 'plan', problem, () => check.cells(ctx), placeholder);
  return testCases.filter((testCase) => isCaseSelected(selection, testCase));
}

/** Returns true if the selection leaves any test case. This is cheaper than a whole plan. */
export const selectsAnyCase = (checks: readonly Check[], ctx: CheckContext, selection: Selection | undefined): boolean =>
  checks.some(
    (check) => whyNotApplicable(check, ctx, ignoreProblem) === undefined && casesOf(check, ctx, selection, ignoreProblem).length > 0,
  );

/** Returns the worst-case cost of each test case. A probe that several test cases share is counted once. */
function worstCaseCosts(cases: readonly PlannedCase[], ctx: CheckContext, problem: ReportProblem): readonly Cost[] {
  const free: Cost = { requests: 0, completions: 0 };
  // A check's `asksAs` names another check that sends the same probes. If both are planned, only that other check is charged.
  const payingChecks = new Set(cases.map(({ check }) => check.asksAs));
  const payingCases = new Set(cases.filter(({ check }) => payingChecks.has(check.id)).map(({ cell: testCase }) => caseId(testCase)));
  const isPaidByOtherCheck = ({ asksAs: payingCheck }: Check, testCase: TestCase): boolean =>
    payingCheck !== undefined && payingCases.has(caseId({ ...testCase, check: payingCheck }));
  // Test cases of one check share their probes if `sharesCost` gives them the same name. Only the first of them is charged.
  const chargedNames = new Set<string>();
  const isPaidByEarlierCase = (check: Check, testCase: TestCase): boolean => {
    const name = check.sharesCost?.(testCase);
    if (name === undefined) return false;
    const key = `${check.id} ${name}`;
    if (chargedNames.has(key)) return true;
    chargedNames.add(key);
    return false;
  };
  const sumUnchargedParts = costCounter();
  const costOf = ({ check, cell: testCase }: PlannedCase): Cost => {
    if (isPaidByOtherCheck(check, testCase) || isPaidByEarlierCase(check, testCase)) return free;
    return sumUnchargedParts(check.worstCaseParts?.(testCase, ctx) ?? [check.worstCase(testCase, ctx)]);
  };
  return cases.map((planned) => guarded(planned.check, 'price', problem, () => costOf(planned), free));
}

/** Returns the part of a plan that one shard runs. */
function planOfShard(
  whole: Pick<Plan, 'cells' | 'costs'>,
  ctx: CheckContext,
  shard: ShardOf,
  problem: ReportProblem,
): Pick<Plan, 'cells' | 'costs' | 'share'> {
  const indexes = caseIndexesOfShard(ctx, whole, shard);
  const cells = indexes.flatMap((index) => whole.cells[index] ?? []);
  return { cells, costs: worstCaseCosts(cells, ctx, problem), share: { places: indexes, of: whole.cells.length } };
}

/**
 * Lists the test cases of a run and their worst-case cost, without sending anything. A check that throws keeps one test case, so that it is
 * reported as broken and does not vanish.
 *
 * @param shard the part to plan; the default is the whole run
 */
export function planRun(
  checks: readonly Check[],
  ctx: CheckContext,
  selection: Selection | undefined,
  problem: ReportProblem,
  shard?: ShardOf,
): Plan {
  const cases: PlannedCase[] = [];
  const notApplicable: { check: string; why: string }[] = [];
  for (const check of checks) {
    const why = whyNotApplicable(check, ctx, problem);
    if (why !== undefined) notApplicable.push({ check: check.id, why });
    else for (const cell of casesOf(check, ctx, selection, problem)) cases.push({ check, cell });
  }
  // If the budget is too small for all chats, each route is called by one identity on each node instead of by all identities.
  const reduced = spreadIdentities(cases, ctx.cluster);
  const wanted = reduced?.cells ?? cases;
  const whole = { cells: wanted, costs: worstCaseCosts(wanted, ctx, problem) };
  const part = shard === undefined ? whole : planOfShard(whole, ctx, shard, problem);
  const worstCase = {
    // The requests that detect the contract belong to no test case.
    requests: countDetectionRequests(ctx, checks) + part.costs.reduce((sum, cost) => sum + cost.requests, 0),
    completions: part.costs.reduce((sum, cost) => sum + cost.completions, 0),
  };
  return { ...part, notApplicable, worstCase, ...(reduced === undefined ? {} : pick(reduced, ['completionsForAll'])) };
}
