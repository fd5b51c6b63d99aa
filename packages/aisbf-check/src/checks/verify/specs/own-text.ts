import { isPlainObject } from 'es-toolkit';
import { cacheHitOf } from '../../../contracts/answer-age.js';
import { modelInPath } from '../../../contracts/provider-endpoints.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, afterEverything, attempt, type Judging, valueOrEarlyResult } from '../../../engine/judging.js';
import { identityOf, isEffectAllowed, nodesReachedThrough } from '../../../engine/nodes.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import { fromExistingResponses } from '../../../engine/without-sending.js';
import { memoizePerObject } from '../../../model/once.js';
import type { ProbeRequest } from '../../../model/probe-request.js';
import type { StepOptions } from '../../../model/step-options.js';
import type { TestResult } from '../../../model/test-result.js';
import { cachedAnswerCaseOf } from '../../../specs/cached-answer-case.js';
import { cacheKeyEndpoint } from '../shared-cache/cache-endpoint.js';
import type { SharedCacheKind } from '../shared-cache/kind.js';
import { type PromptTest, promptTestsOf } from './prompt-tests.js';

// A spec's chat carries a marker that bypasses the response cache. An application sends the same text without it.

/** Returns the specs and routes whose text an application may find in the cache, by the `part` of their test case. */
export const specsByPart = memoizePerObject((ctx: CheckContext): ReadonlyMap<string, PromptTest> => {
  if (ctx.legacyStores !== undefined || !isEffectAllowed(ctx, 'spends')) return new Map();
  return new Map(promptTestsOf(ctx.cluster).map((test) => [cachedAnswerCaseOf(test.name).part, test]));
});

/** With the endpoint, the runner can compute the key of a direct chat instead of searching for it. */
function* endpointOf(ctx: CheckContext, chat: ProbeRequest | undefined): Judging<Pick<StepOptions, 'cacheEndpoint'>> {
  if (ctx.legacyLogins || chat?.kind !== 'http' || !isPlainObject(chat.body)) return {};
  const name = String(chat.body['model']);
  const model = modelInPath(chat.path, name) ?? ctx.contract.parseModel(name);
  const identity = identityOf(ctx.cluster, chat.factors.identity ?? '');
  const [node] = nodesReachedThrough(ctx, chat.to);
  if (model === undefined || identity === undefined || node === undefined) return {};
  const endpoint = yield* attempt(cacheKeyEndpoint(ctx, node, { identity, model }));
  return endpoint.kind === 'value' ? { cacheEndpoint: endpoint.value.value } : {};
}

/**
 * Sends the text of a spec that has passed once more, without the marker, and fails if the cache returns an old answer that fails the spec.
 * The runner skips that chat unless the cache is certain to answer it.
 */
export function* judgeOwnText(ctx: CheckContext, test: PromptTest): Judging<TestResult<SharedCacheKind>> {
  const passed = yield* fromExistingResponses(ctx, test.firstPass);
  if (passed === undefined) return notApplicable('inconclusive', 'the spec has not passed in this run, so its prompt was not sent again');
  // This chat must not use up the budget of another.
  const responses = yield* afterEverything();
  const fresh = passed.evidence.flatMap((key) => responses.get(key) ?? []);
  const marked = fresh.map(({ question }) => question).findLast(passed.isMarkedChat);
  const lookup = { markedChat: marked?.key ?? '', ...(yield* endpointOf(ctx, marked)) };
  const { status, code, reason, evidence } = yield* valueOrEarlyResult(passed.repeatWithoutMarker(ctx, lookup));
  if (status === 'pass') return pass("the spec's unmodified prompt gets a response that meets the spec", evidence);
  const observation = (yield* afterAll()).get(evidence[0] ?? '');
  const outcome = observation?.outcome;
  if (outcome?.kind === 'withheld' && (outcome.because === 'not-cached' || outcome.because === 'may-fill-cache'))
    return notApplicable('withheld', outcome.detail, evidence, { because: outcome.because, spec: test.name });
  // A late response says nothing about what the cache holds.
  const isWrong = status === 'fail' && code !== 'too-slow';
  const hit = isWrong && observation ? cacheHitOf(observation, fresh) : undefined;
  if (hit === undefined) return notApplicable('inconclusive', `the spec's unmodified prompt got no cached response: ${reason}`, evidence);
  return fail('outdated-answer', `from the cache: ${reason}`, evidence, { spec: test.name, ...hit });
}
