import type { Check } from '../engine/check.js';
import { isFailedCase, providersOf } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Allowance } from '../model/effect.js';
import type { Repetition } from '../record/events.js';
import { claimsByRules, diagnoseFully } from './diagnose.js';
import { isProviderCode } from './facts/controls.js';
import { neededStores } from './facts/needed-stores.js';
import { specCases } from './facts/spec-cases.js';
import { CASE_COMPARISON_OPTIONS } from './locate/cases/attribution.js';
import { observationsOf } from './locate/cases/observations.js';
import { attributionsOf, unexplainedCasesOf } from './locate/cases/remainder.js';
import { informativeRequests } from './locate/next-requests.js';
import { withSpecsAsRouteCalls } from './specs/route-calls.js';
import { specTestsToRepeat } from './specs/tests-to-repeat.js';

/** At most this many requests are sent before the results are evaluated again. */
const MAX_BATCH_REQUESTS = 8;
/** With more test cases than this, an evaluation takes seconds, so all repeats are sent in one batch. */
const LARGE_RUN_CASES = 5000;

/** A test case with a slower request is not repeated, because the run would wait for it each time. */
const MAX_REPEATED_REQUEST_MS = 1000;

export interface RepeatLimits {
  /** The maximum number of requests for all repeats together. */
  readonly maxRequests: number;
  /** The side effects that repeats of built-in checks may have. A spec is repeated with the permissions that it ran with. */
  readonly allow: readonly Allowance[];
}

function isQuick({ responses }: RunView, { result }: JudgedCase): boolean {
  return result.evidence.every((key) => (responses.get(key)?.durationMs ?? 0) <= MAX_REPEATED_REQUEST_MS);
}

/** True if an earlier repeat of the test case gave no result. That happens if a request was not sent or cannot be repeated. */
function hadRepeatWithoutResult({ record: { repeated = [] } }: RunView, { id, attempts }: JudgedCase): boolean {
  const startedRepeats = repeated.filter(({ cells: cases }) => cases.includes(id)).length;
  // `attempts.of` counts all results of the test case, including the first.
  const repeatsWithResult = (attempts?.of ?? 1) - 1;
  return startedRepeats > repeatsWithResult;
}

/** Prefers test cases that would pass under one cause and fail under another. */
function builtInCasesToRepeat(run: RunView, checks: readonly Check[], { maxRequests, allow }: RepeatLimits): readonly CaseId[] {
  const view = withSpecsAsRouteCalls(run);
  const noneExplained = new Set<CaseId>();
  const hasFailuresToExplain = unexplainedCasesOf(view, noneExplained).length > 0;
  if (!hasFailuresToExplain) return [];
  const explained = new Set(claimsByRules(view).flatMap((claim) => claim.explains));
  const attributions = attributionsOf(view, explained);
  const isEveryCauseKnown = attributions.every(({ kind }) => kind === 'attributed' || kind === 'everything');
  if (isEveryCauseKnown) return [];
  const failedProviders = new Set(
    view.cases.filter((judged) => isFailedCase(judged) && isProviderCode(judged.result.code)).flatMap(providersOf),
  );
  const checksById = new Map(checks.map((check) => [check.id, check]));
  const requestCountOf = (judged: JudgedCase): number | undefined => {
    const check = checksById.get(judged.test.check);
    // `needs` lists alternative sets of side effects. One fully allowed set is enough.
    const isAllowed = check?.needs(view.ctx).some((effects) => effects.every((effect) => effect === 'read' || allow.includes(effect)));
    if (check === undefined || !isAllowed) return undefined;
    if (!isQuick(view, judged) || hadRepeatWithoutResult(view, judged)) return undefined;
    const { requests, completions } = check.worstCase(judged.test, view.ctx);
    // Chats need the permission `spends`. A provider that has failed gets no more chats, because the nodes might then suspend it.
    const mayChat = allow.includes('spends') && !providersOf(judged).some((provider) => failedProviders.has(provider));
    return completions > 0 && !mayChat ? undefined : Math.max(1, requests);
  };
  const samples = observationsOf(unexplainedCasesOf(view, explained), (judged) => neededStores(view, judged));
  const candidates = samples.flatMap(({ test, observation }) => {
    const requestCount = requestCountOf(test);
    return requestCount === undefined || requestCount > maxRequests ? [] : [{ id: test.id, requestCount, observation }];
  });
  const informativeIndexes = informativeRequests(
    samples.map(({ observation }) => observation),
    candidates.map(({ observation }) => observation),
    CASE_COMPARISON_OPTIONS,
  );
  const informativeCandidates = informativeIndexes.map((index) => candidates[index]).filter((candidate) => candidate !== undefined);
  const chosen = new Set<CaseId>();
  const isLargeRun = view.cases.length > LARGE_RUN_CASES;
  let remainingRequests = isLargeRun ? maxRequests : Math.min(MAX_BATCH_REQUESTS, maxRequests);
  for (const { id, requestCount } of informativeCandidates) {
    if (chosen.has(id) || requestCount > remainingRequests) continue;
    chosen.add(id);
    remainingRequests -= requestCount;
  }
  return [...chosen];
}

/** Chooses the test cases to run again. There are none if every cause is known, or if no repeat would add information. */
export function casesToRepeat(run: RunView, checks: readonly Check[], limits: RepeatLimits): Repetition {
  const causes = specCases(run).some(isFailedCase) ? diagnoseFully(run, new Date(run.record.started.at)).causes : [];
  const ofSpecs = specTestsToRepeat(run, causes, limits.maxRequests, limits.allow.includes('spends'));
  return ofSpecs ?? { cells: builtInCasesToRepeat(run, checks, limits) };
}
