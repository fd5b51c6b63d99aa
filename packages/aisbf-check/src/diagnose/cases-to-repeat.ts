import type { Check } from '../checks/core/check.js';
import { isFailedCase, providersOf } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Allowance } from '../model/effect.js';
import { claimsByRules } from './diagnose.js';
import { isProviderCode } from './facts/controls.js';
import { neededStores } from './facts/needed-stores.js';
import { CASE_COMPARISON_OPTIONS } from './locate/cases/attribution.js';
import { observationsOf } from './locate/cases/observations.js';
import { attributionsOf, unexplainedCasesOf } from './locate/cases/remainder.js';
import { informativeRequests } from './locate/next-requests.js';
import { withoutSpecs } from './specs/spec-cases.js';

// Chooses test cases to run again, so that the diagnosis can decide between possible causes. A `RunView` is an evaluated run, and its
// `cells` are the test cases. Each `JudgedCase` has a definition (`cell`) and a result (`verdict`).

/** At most this many requests are sent before the results are evaluated again. */
const MAX_BATCH_REQUESTS = 8;
/** With more test cases than this, an evaluation takes seconds, so all repeats are sent in one batch. */
const LARGE_RUN_CASES = 5000;

/** A test case with a slower request is not repeated, because the run would wait for it each time. */
const MAX_REPEATED_REQUEST_MS = 1000;

export interface RepeatLimits {
  /** The maximum number of requests for all repeats together. */
  readonly most: number;
  /** The side effects that the repeats may have. */
  readonly allow: readonly Allowance[];
}

/** Whether all requests of the test case were fast. The `evidence` of a result lists the keys of its requests. */
function isQuick({ seen: requestsByKey }: RunView, { verdict: result }: JudgedCase): boolean {
  return result.evidence.every((key) => (requestsByKey.get(key)?.durationMs ?? 0) <= MAX_REPEATED_REQUEST_MS);
}

/** True if an earlier repeat of the test case gave no result, because a request was not sent or cannot be repeated. */
function hadRepeatWithoutResult({ record: { repeated = [] } }: RunView, { id, attempts }: JudgedCase): boolean {
  const startedRepeats = repeated.filter(({ cells: caseIds }) => caseIds.includes(id)).length;
  // `attempts.of` counts all results of the test case, including the first.
  const repeatsWithResult = (attempts?.of ?? 1) - 1;
  return startedRepeats > repeatsWithResult;
}

/**
 * Chooses the test cases to run again when the failures have several possible explanations. It prefers those whose result the explanations
 * predict most differently. The list is empty if every cause is known, or if no repeat would add information.
 */
export function casesToRepeat(run: RunView, checks: readonly Check[], { most: maxRequests, allow }: RepeatLimits): readonly CaseId[] {
  // Specs, the user-defined tests, are never repeated.
  const view = withoutSpecs(run);
  // `unexplainedCasesOf` returns the unexplained test cases of each check that has an unexplained failure.
  const noneExplained = new Set<CaseId>();
  if (unexplainedCasesOf(view, noneExplained).length === 0) return [];
  // The diagnosis rules explain the failures with a known pattern. A statistical comparison attributes the others to a cause.
  const explained = new Set(claimsByRules(view).flatMap((claim) => claim.explains));
  const attributions = attributionsOf(view, explained);
  const isEveryCauseKnown = attributions.every(({ kind }) => kind === 'attributed' || kind === 'everything');
  if (isEveryCauseKnown) return [];
  const failedProviders = new Set(
    view.cells.filter((testCase) => isFailedCase(testCase) && isProviderCode(testCase.verdict.code)).flatMap(providersOf),
  );
  const checksById = new Map(checks.map((check) => [check.id, check]));
  /** Returns the number of requests that a repeat takes, or undefined if the test case must not be repeated. */
  const priceOf = (judged: JudgedCase): number | undefined => {
    const check = checksById.get(judged.cell.check);
    // `needs` lists alternative sets of side effects. One fully allowed set is enough.
    const isAllowed = check?.needs(view.ctx).some((effects) => effects.every((effect) => effect === 'read' || allow.includes(effect)));
    if (check === undefined || !isAllowed) return undefined;
    if (!isQuick(view, judged) || hadRepeatWithoutResult(view, judged)) return undefined;
    const { requests, completions } = check.worstCase(judged.cell, view.ctx);
    // `spends` allows chats. Even then, one more failure of a provider may make the nodes suspend it.
    const mayChat = allow.includes('spends') && !providersOf(judged).some((provider) => failedProviders.has(provider));
    return completions > 0 && !mayChat ? undefined : Math.max(1, requests);
  };
  const samples = observationsOf(unexplainedCasesOf(view, explained), (testCase) => neededStores(view, testCase));
  const candidates = samples.flatMap(({ cell: testCase, observation }) => {
    const price = priceOf(testCase);
    return price === undefined || price > maxRequests ? [] : [{ id: testCase.id, price, observation }];
  });
  const informativeIndexes = informativeRequests(
    samples.map(({ observation }) => observation),
    candidates.map(({ observation }) => observation),
    CASE_COMPARISON_OPTIONS,
  );
  const informativeCandidates = informativeIndexes.map((index) => candidates[index]).filter((candidate) => candidate !== undefined);
  const chosen = new Set<CaseId>();
  let remainingRequests = view.cells.length > LARGE_RUN_CASES ? maxRequests : Math.min(MAX_BATCH_REQUESTS, maxRequests);
  for (const { id, price } of informativeCandidates) {
    if (chosen.has(id) || price > remainingRequests) continue;
    chosen.add(id);
    remainingRequests -= price;
  }
  return [...chosen];
}
