import { isEqual, isPlainObject, omit, pick } from 'es-toolkit';
import type { Cluster, Route } from '../../../cluster-file/cluster.js';
import { chatCases } from '../../../engine/chat/chat-cases.js';
import { sendAndJudgeChat } from '../../../engine/chat/judge-chat.js';
import { destinationOf, judgeRouteChat } from '../../../engine/chat/route-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging, valueOrEarlyResult } from '../../../engine/judging.js';
import { messagesOf } from '../../../engine/probes/chat.js';
import { specCalls } from '../../../engine/spec-calls.js';
import { requestKey } from '../../../model/key.js';
import type { HttpRequest, ProbeRequest } from '../../../model/probe-request.js';
import { NOBODY, type Spec } from '../../../model/spec.js';
import type { TestResult } from '../../../model/test-result.js';
import { CACHE_CHECK } from '../../../specs/cached-answer-case.js';
import { whyNotRun } from '../../../specs/permissions.js';
import { runTest } from '../../../specs/run-test.js';
import { routeSpecName } from '../../../specs/short-forms.js';
import { testCasesOf } from '../../../specs/targets.js';
import { isSingleStepReadSpec } from '../../../specs/test-run.js';

/** Tells the runner where to look for a chat's cache entry, before it sends that chat. */
interface CacheLookup {
  readonly markedChat: string;
  readonly cacheEndpoint?: string;
}

/** A test case that has passed with the marker. */
interface Pass {
  readonly evidence: readonly string[];
  readonly isMarkedChat: (request: ProbeRequest) => boolean;
  readonly repeatWithoutMarker: (ctx: CheckContext, lookup: CacheLookup) => Judging<TestResult>;
}

/** A spec or an entry of `routes` that sends one plain chat with the user's own prompt. */
export interface PromptTest {
  readonly name: string;
  readonly firstPass: (ctx: CheckContext) => Judging<Pass | undefined>;
}

/** The chat is sent once, so it is neither attempted again, nor polled, nor compared between nodes. */
const specWithoutMarker = (spec: Spec, lookup: CacheLookup): Spec => ({
  ...omit(spec, ['passes']),
  ...lookup,
  isUnmarked: true,
  steps: spec.steps.map((step) => ({ ...omit(step, ['withinMs']), expect: step.expect.filter(({ kind }) => kind !== 'sameOnAllNodes') })),
});

function* firstPassOfSpec(ctx: CheckContext, spec: Spec): Judging<Pass | undefined> {
  for (const test of testCasesOf(ctx, spec)) {
    const specTest = { ctx, spec, identity: test.identity ?? NOBODY, origin: destinationOf(test) };
    const { status, evidence } = whyNotRun(ctx, spec, specTest.identity) ?? (yield* valueOrEarlyResult(runTest(specTest)));
    if (status !== 'pass') continue;
    return {
      evidence,
      isMarkedChat: (request) =>
        request.kind === 'http' && request.chat !== undefined && request.step !== undefined && isEqual(request.to, specTest.origin),
      repeatWithoutMarker: (liveCtx, lookup) => runTest({ ...specTest, ctx: liveCtx, spec: specWithoutMarker(spec, lookup) }),
    };
  }
  return undefined;
}

/** The token limit of the cluster file is left out too, because it is part of the cache key. */
function routeChatWithoutMarker(marked: HttpRequest, prompt: string, lookup: CacheLookup): HttpRequest {
  const body = { model: isPlainObject(marked.body) ? marked.body['model'] : undefined, messages: messagesOf(prompt) };
  const fields = { ...pick(marked, ['to', 'bearer', 'method', 'path']), body };
  const chat = marked.chat && { chat: pick(marked.chat, ['kind', 'providers', 'sentinel']) };
  return {
    ...pick(marked, ['kind', 'effect', 'factors']),
    ...fields,
    ...chat,
    key: requestKey({ ...fields, nth: 'unmarked' }),
    step: lookup,
  };
}

function* firstPassOfRoute(ctx: CheckContext, route: Route, prompt: string): Judging<Pass | undefined> {
  for (const test of chatCases(ctx, CACHE_CHECK, [route])) {
    const call = yield* attempt(judgeRouteChat(ctx, test));
    const marked = call.kind === 'value' && call.value.result.status === 'pass' ? call.value.sent?.question : undefined;
    if (marked === undefined) continue;
    return {
      evidence: [marked.key],
      isMarkedChat: ({ key }) => key === marked.key,
      repeatWithoutMarker: (liveCtx, lookup) => sendAndJudgeChat(liveCtx, routeChatWithoutMarker(marked, prompt, lookup), {}, route.expect),
    };
  }
  return undefined;
}

function ofSpecs(cluster: Cluster): readonly PromptTest[] {
  const marked = specCalls(cluster).filter(
    ({ step: { action }, isChat, isStream }) => isChat && !isStream && !(action.kind === 'chat' && action.allowsCache),
  );
  const specs = marked.map(({ spec }) => spec).filter(isSingleStepReadSpec);
  return specs.map((spec) => ({ name: spec.name, firstPass: (ctx) => firstPassOfSpec(ctx, spec) }));
}

const ofRoutes = ({ routes }: Cluster): readonly PromptTest[] =>
  routes.flatMap((route): readonly PromptTest[] => {
    const { prompt, status, streaming } = route.expect;
    if (prompt === undefined || status !== 200 || streaming === true) return [];
    return [{ name: routeSpecName(route.id), firstPass: (ctx) => firstPassOfRoute(ctx, route, prompt) }];
  });

/** Streams are left out, because a node neither caches them nor serves them from the cache. */
export const promptTestsOf = (cluster: Cluster): readonly PromptTest[] => [...ofSpecs(cluster), ...ofRoutes(cluster)];
