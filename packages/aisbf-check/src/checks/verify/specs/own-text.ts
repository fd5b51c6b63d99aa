import { isEqual, isPlainObject, omit } from 'es-toolkit';
import { storedAnswerAgeMs } from '../../../contracts/answer-age.js';
import { modelInPath } from '../../../contracts/provider-endpoints.js';
import { destinationOf } from '../../../engine/chat/route-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, afterEverything, attempt, type Judging, valueOrEarlyResult } from '../../../engine/judging.js';
import { identityOf, isEffectAllowed, nodesReachedThrough } from '../../../engine/nodes.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import { specCalls } from '../../../engine/spec-calls.js';
import { fromExistingResponses } from '../../../engine/without-sending.js';
import type { Observation } from '../../../model/observation.js';
import { memoizePerObject } from '../../../model/once.js';
import type { Destination, ProbeRequest } from '../../../model/probe-request.js';
import { NOBODY, type Spec } from '../../../model/spec.js';
import type { TestResult } from '../../../model/test-result.js';
import { cachedAnswerCaseOf } from '../../../specs/cached-answer-case.js';
import { whyNotRun } from '../../../specs/permissions.js';
import { runTest } from '../../../specs/run-test.js';
import type { SpecTest } from '../../../specs/step-call.js';
import { testCasesOf } from '../../../specs/targets.js';
import { isSingleStepReadSpec } from '../../../specs/test-run.js';
import { cacheKeyEndpoint } from '../shared-cache/cache-endpoint.js';
import type { SharedCacheKind } from '../shared-cache/kind.js';

// A spec's chat carries a marker that bypasses the response cache. An application sends the same text without it.

/** Returns the specs whose text an application may find in the cache, by the `part` of their test case. */
export const specsByPart = memoizePerObject((ctx: CheckContext): ReadonlyMap<string, Spec> => {
  if (ctx.legacyStores !== undefined || !isEffectAllowed(ctx, 'spends')) return new Map();
  const marked = specCalls(ctx.cluster).filter(
    ({ step: { action }, isChat, isStream }) => isChat && !isStream && !(action.kind === 'chat' && action.allowsCache),
  );
  // A spec with `passes` accepts some wrong answers, and the cache may hold one of those.
  const specs = marked.map(({ spec }) => spec).filter((spec) => isSingleStepReadSpec(spec) && spec.passes === undefined);
  return new Map(specs.map((spec) => [cachedAnswerCaseOf(spec.name).part, spec]));
});

function* firstPassedTest(ctx: CheckContext, spec: Spec): Judging<{ test: SpecTest; evidence: readonly string[] } | undefined> {
  for (const testCase of testCasesOf(ctx, spec)) {
    const test = { ctx, spec, identity: testCase.identity ?? NOBODY, origin: destinationOf(testCase) };
    const { status, evidence } = whyNotRun(ctx, spec, test.identity) ?? (yield* valueOrEarlyResult(runTest(test)));
    if (status === 'pass') return { test, evidence };
  }
  return undefined;
}

/** The chat is sent once, so it is neither polled nor compared between nodes. */
const withoutMarker = (spec: Spec, markedChat: string): Spec => ({
  ...spec,
  isUnmarked: true,
  markedChat,
  steps: spec.steps.map((step) => ({ ...omit(step, ['withinMs']), expect: step.expect.filter(({ kind }) => kind !== 'sameOnAllNodes') })),
});

const isChatTo = (to: Destination, { question }: Observation): boolean =>
  question.kind === 'http' && question.chat !== undefined && question.step !== undefined && isEqual(question.to, to);

/** With the endpoint, the runner can compute the key of a direct chat instead of searching for it. */
function* endpointOf(ctx: CheckContext, chat: ProbeRequest | undefined): Judging<Pick<Spec, 'cacheEndpoint'>> {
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
export function* judgeOwnText(ctx: CheckContext, spec: Spec): Judging<TestResult<SharedCacheKind>> {
  const passed = yield* fromExistingResponses(ctx, (snapshot) => firstPassedTest(snapshot, spec));
  if (passed === undefined) return notApplicable('inconclusive', 'the spec has not passed in this run, so its prompt was not sent again');
  // This chat must not use up the budget of another.
  const responses = yield* afterEverything();
  const fresh = passed.evidence.flatMap((key) => responses.get(key) ?? []);
  const markedChat = fresh.findLast((observation) => isChatTo(passed.test.origin, observation))?.question;
  const endpoint = yield* endpointOf(ctx, markedChat);
  const unmarked = { ...passed.test, ctx, spec: withoutMarker({ ...spec, ...endpoint }, markedChat?.key ?? '') };
  const { status, code, reason, evidence } = yield* valueOrEarlyResult(runTest(unmarked));
  if (status === 'pass') return pass("the spec's unmodified prompt gets a response that meets the spec", evidence);
  const observation = (yield* afterAll()).get(evidence[0] ?? '');
  const outcome = observation?.outcome;
  if (outcome?.kind === 'withheld' && (outcome.because === 'not-cached' || outcome.because === 'may-fill-cache'))
    return notApplicable('withheld', outcome.detail, evidence, { because: outcome.because, spec: spec.name });
  const ageMs = code === 'unmet-expectation' && observation ? storedAnswerAgeMs(observation, fresh) : undefined;
  if (ageMs === undefined) return notApplicable('inconclusive', `the spec's unmodified prompt got no cached response: ${reason}`, evidence);
  return fail('outdated-answer', `from the cache: ${reason}`, evidence, { spec: spec.name, ageMs });
}
