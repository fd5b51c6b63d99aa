import type { Check } from '../checks/core/check.js';
import { failed, providersOf } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Allowance } from '../model/effect.js';
import { claimsByRules } from './diagnose.js';
import { isProviderCode } from './facts/controls.js';
import { neededStores } from './facts/needed-stores.js';
import { CASE_COMPARISON_OPTIONS } from './locate/cases/attribution.js';
import { observationsOf } from './locate/cases/observations.js';
import { attributionsOf, remainderOf } from './locate/cases/remainder.js';
import { informativeRequests } from './locate/next-requests.js';
import { withoutSpecs } from './specs/spec-cases.js';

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

function isQuick({ seen }: RunView, { verdict }: JudgedCase): boolean {
  return verdict.evidence.every((key) => (seen.get(key)?.durationMs ?? 0) <= MAX_REPEATED_REQUEST_MS);
}

/** True if a repeat of the test case gave no result, because a request was withheld or cannot be repeated. */
function hadRepeatWithoutResult({ record: { repeated = [] } }: RunView, { id, attempts }: JudgedCase): boolean {
  return repeated.filter(({ cells }) => cells.includes(id)).length > (attempts?.of ?? 1) - 1;
}

/**
 * Chooses the test cases to run again when the failures have several possible explanations. It prefers those whose result the explanations
 * predict most differently. The list is empty if every cause is known, or if no repeat would add information.
 */
export function casesToRepeat(run: RunView, checks: readonly Check[], { most, allow }: RepeatLimits): readonly CaseId[] {
  const view = withoutSpecs(run);
  if (remainderOf(view, new Set()).length === 0) return [];
  const explained = new Set(claimsByRules(view).flatMap((claim) => claim.explains));
  const attributions = attributionsOf(view, explained);
  if (attributions.every(({ kind }) => kind === 'attributed' || kind === 'everything')) return [];
  const failedProviders = new Set(
    view.cells.filter((testCase) => failed(testCase) && isProviderCode(testCase.verdict.code)).flatMap(providersOf),
  );
  const byId = new Map(checks.map((check) => [check.id, check]));
  /** Returns the number of requests that a repeat takes, or undefined if the test case must not be repeated. */
  const priceOf = (judged: JudgedCase): number | undefined => {
    const check = byId.get(judged.cell.check);
    const isAllowed = check?.needs(view.ctx).some((effects) => effects.every((effect) => effect === 'read' || allow.includes(effect)));
    if (check === undefined || !isAllowed || !isQuick(view, judged) || hadRepeatWithoutResult(view, judged)) return undefined;
    const { requests, completions } = check.worstCase(judged.cell, view.ctx);
    // Even if chats are allowed, one more failure may put a provider into cooldown.
    const mayChat = allow.includes('spends') && !providersOf(judged).some((provider) => failedProviders.has(provider));
    return completions > 0 && !mayChat ? undefined : Math.max(1, requests);
  };
  const probes = observationsOf(remainderOf(view, explained), (testCase) => neededStores(view, testCase));
  const candidates = probes.flatMap(({ cell, observation }) => {
    const price = priceOf(cell);
    return price === undefined || price > most ? [] : [{ id: cell.id, price, observation }];
  });
  const informative = informativeRequests(
    probes.map(({ observation }) => observation),
    candidates.map(({ observation }) => observation),
    CASE_COMPARISON_OPTIONS,
  );
  const chosen = new Set<CaseId>();
  let remainingRequests = view.cells.length > LARGE_RUN_CASES ? most : Math.min(MAX_BATCH_REQUESTS, most);
  for (const { id, price } of informative.flatMap((at) => candidates[at] ?? [])) {
    if (chosen.has(id) || price > remainingRequests) continue;
    chosen.add(id);
    remainingRequests -= price;
  }
  return [...chosen];
}
