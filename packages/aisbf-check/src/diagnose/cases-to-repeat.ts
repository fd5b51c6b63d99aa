import type { Check } from '../checks/core/check.js';
import { failed, providersOf } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';
import type { Allowance } from '../model/effect.js';
import { claimsByRules } from './diagnose.js';
import { isProviderCode } from './facts/controls.js';
import { neededStores } from './facts/needed-stores.js';
import { comparison } from './locate/cases/attribution.js';
import { observationsOf } from './locate/cases/observations.js';
import { attributionsOf, remainderOf } from './locate/cases/remainder.js';
import { informativeRequests } from './locate/next-requests.js';
import { withoutSpecs } from './specs/spec-cases.js';

/** So many requests are sent before all outcomes are looked at again; in large clusters, where that takes seconds, all at once. */
const BATCH = 8;
const LARGE = 5000;

/** What took longer is not repeated: the run would wait for it each time. */
const QUICK_MS = 1000;

export interface RepeatLimits {
  /** So many requests may all of them together take. */
  readonly most: number;
  /** What they may do beside reading. */
  readonly allow: readonly Allowance[];
}

function isQuick({ seen }: RunView, { verdict }: JudgedCase): boolean {
  return verdict.evidence.every((key) => (seen.get(key)?.durationMs ?? 0) <= QUICK_MS);
}

/** It was repeated, and one time told nothing: a request was withheld, or it is none that can be repeated. */
function cameToNothing({ record: { repeated = [] } }: RunView, { id, attempts }: JudgedCase): boolean {
  return repeated.filter(({ cells }) => cells.includes(id)).length > (attempts?.of ?? 1) - 1;
}

/**
 * Which test cases to judge once more, because what failed has several explanations: those whose outcome the explanations disagree about most.
 * None where every cause is known, or where nothing would tell more.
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
  /** How many requests it takes to judge it again; undefined: it is not repeated. */
  const priceOf = (judged: JudgedCase): number | undefined => {
    const check = byId.get(judged.cell.check);
    const isAllowed = check?.needs(view.ctx).some((effects) => effects.every((effect) => effect === 'read' || allow.includes(effect)));
    if (check === undefined || !isAllowed || !isQuick(view, judged) || cameToNothing(view, judged)) return undefined;
    const { requests, completions } = check.worstCase(judged.cell, view.ctx);
    // Whatever is allowed: one more failure may put a provider into cooldown.
    const mayChat = allow.includes('spends') && !providersOf(judged).some((provider) => failedProviders.has(provider));
    return completions > 0 && !mayChat ? undefined : Math.max(1, requests);
  };
  const probes = observationsOf(remainderOf(view, explained), (testCase) => neededStores(view, testCase));
  const candidates = probes.flatMap(({ cell, observation }) => {
    const price = priceOf(cell);
    return price === undefined || price > most ? [] : [{ id: cell.id, price, observation }];
  });
  const telling = informativeRequests(
    probes.map(({ observation }) => observation),
    candidates.map(({ observation }) => observation),
    comparison,
  );
  const chosen = new Set<CaseId>();
  let left = view.cells.length > LARGE ? most : Math.min(BATCH, most);
  for (const { id, price } of telling.flatMap((at) => candidates[at] ?? [])) {
    if (chosen.has(id) || price > left) continue;
    chosen.add(id);
    left -= price;
  }
  return [...chosen];
}
