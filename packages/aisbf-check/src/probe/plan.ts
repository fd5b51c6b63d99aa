import { pick } from 'es-toolkit';
import type { Check, CheckContext, Cost } from '../checks/core/check.js';
import { costCounter } from '../checks/core/cost-parts.js';
import { caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import type { Planned } from '../record/events.js';
import { specNameOf } from '../specs/short-forms.js';
import { contractRequests, declaredContract, judgesTokens } from './detect-contract.js';
import type { PlannedCase } from './scheduler/collect-probes.js';
import { spreadIdentities } from './scheduler/spread-identities.js';
import { placesOf, type ShardOf } from './shard.js';
import { wordsOf } from './transports/error-codes.js';

/** So many requests are repeated at most in a run, to tell which of several explanations is right. */
export const MAX_REPEATED = 48;

/** Test case fields and the values that are wanted; a test case that lacks a named field is not selected. */
export type Selection = Readonly<Record<string, readonly string[]>>;

export interface Plan {
  readonly cells: readonly PlannedCase[];
  readonly notApplicable: Planned['notApplicable'];
  readonly worstCase: Cost;
  /** Of each test case, in their order. */
  readonly costs: readonly Cost[];
  /** Of a shard: which test cases of the whole run it has. */
  readonly share?: Planned['share'];
  /** See {@link Planned}. */
  readonly completionsForAll?: number;
}

const fieldOf = (testCase: TestCase, name: string): string | undefined => {
  if (name === 'spec') return specNameOf(testCase);
  const fields: Readonly<Record<string, string | undefined>> = { ...testCase };
  return fields[name];
};

/** Whether a selection wants that test case. Its keys are `spec` and the fields of {@link TestCase}. */
export function selects(selection: Selection | undefined, testCase: TestCase): boolean {
  return Object.entries(selection ?? {}).every(([name, wanted]) => {
    const value = fieldOf(testCase, name);
    return value !== undefined && wanted.includes(value);
  });
}

const deciding = ({ cluster }: CheckContext, checks: readonly Check[]): number =>
  declaredContract(cluster) === undefined || checks.some(judgesTokens) ? contractRequests(cluster).length : 0;

type Problem = (text: string) => void;

function guarded<T>(check: Check, what: string, problem: Problem, work: () => T, otherwise: T): T {
  try {
    return work();
  } catch (error) {
    problem(`Failed to ${what} ${check.id}: ${wordsOf(error)}. Please report this as a defect of that check.`);
    return otherwise;
  }
}

const whyNot = (check: Check, ctx: CheckContext, problem: Problem): string | undefined =>
  guarded(check, 'tell whether it applies:', problem, () => check.notApplicable(ctx), undefined);

const casesOf = (check: Check, ctx: CheckContext, selection: Selection | undefined, problem: Problem): readonly TestCase[] =>
  guarded<readonly TestCase[]>(check, 'plan', problem, () => check.cells(ctx), [{ check: check.id }]).filter((testCase) =>
    selects(selection, testCase),
  );

/** Whether anything would be judged; a plan without its costs. */
export const leavesCases = (checks: readonly Check[], ctx: CheckContext, selection: Selection | undefined): boolean =>
  checks.some((check) => whyNot(check, ctx, () => undefined) === undefined && casesOf(check, ctx, selection, () => undefined).length > 0);

/** The most that each test case can send, where several that want the same pay once. */
function pricesOf(cases: readonly PlannedCase[], ctx: CheckContext, problem: Problem): readonly Cost[] {
  const free: Cost = { requests: 0, completions: 0 };
  // Of those that others ask as well.
  const payers = new Set(cases.flatMap(({ check: { asksAs: sendsAs } }) => sendsAs ?? []));
  const planned = new Set(cases.flatMap(({ check, cell }) => (payers.has(check.id) ? [caseId(cell)] : [])));
  const isPaid = ({ asksAs: sendsAs }: Check, testCase: TestCase): boolean =>
    sendsAs !== undefined && planned.has(caseId({ ...testCase, check: sendsAs }));
  const shared = new Set<string>();
  const isShared = (check: Check, testCase: TestCase): boolean => {
    const name = check.sharesCost?.(testCase);
    if (name === undefined) return false;
    const key = `${check.id} ${name}`;
    if (shared.has(key)) return true;
    shared.add(key);
    return false;
  };
  const count = costCounter();
  const costOf = ({ check, cell }: PlannedCase): Cost =>
    isPaid(check, cell) || isShared(check, cell) ? free : count(check.worstCaseParts?.(cell, ctx) ?? [check.worstCase(cell, ctx)]);
  return cases.map((planned) => guarded(planned.check, 'price', problem, () => costOf(planned), free));
}

/** One machine's part of a plan. */
function shareOf(
  whole: Pick<Plan, 'cells' | 'costs'>,
  ctx: CheckContext,
  shard: ShardOf,
  problem: Problem,
): Pick<Plan, 'cells' | 'costs' | 'share'> {
  const places = placesOf(ctx, whole, shard);
  const cells = places.flatMap((place) => whole.cells[place] ?? []);
  return { cells, costs: pricesOf(cells, ctx, problem), share: { places, of: whole.cells.length } };
}

/**
 * What will be judged and what it can cost at most; asks nothing of anybody. A check that throws keeps one test case of its own, so that it
 * is judged (and found to be broken) instead of vanishing.
 *
 * @param shard the part to plan; left out: everything
 */
export function planRun(
  checks: readonly Check[],
  ctx: CheckContext,
  selection: Selection | undefined,
  problem: Problem,
  shard?: ShardOf,
): Plan {
  const cases: PlannedCase[] = [];
  const notApplicable: { check: string; why: string }[] = [];
  for (const check of checks) {
    const why = whyNot(check, ctx, problem);
    if (why !== undefined) notApplicable.push({ check: check.id, why });
    else for (const cell of casesOf(check, ctx, selection, problem)) cases.push({ check, cell });
  }
  const spread = spreadIdentities(cases, ctx.cluster);
  const wanted = spread?.cells ?? cases;
  const whole = { cells: wanted, costs: pricesOf(wanted, ctx, problem) };
  const own = shard === undefined ? whole : shareOf(whole, ctx, shard, problem);
  const worstCase = {
    // Finding out the contract is asked for before anything is planned.
    requests: deciding(ctx, checks) + own.costs.reduce((sum, cost) => sum + cost.requests, 0),
    completions: own.costs.reduce((sum, cost) => sum + cost.completions, 0),
  };
  return { ...own, notApplicable, worstCase, ...(spread === undefined ? {} : pick(spread, ['completionsForAll'])) };
}
