import { maxBy } from 'es-toolkit';
import { streamDefects } from '../../../contracts/event-stream.js';
import { httpExchanges } from '../../../contracts/exchange.js';
import type { Chat } from '../../../engine/chat/identity-chat.js';
import type { ChatData, ChatKind } from '../../../engine/chat/judge-chat.js';
import { chatFactors, destinationOf, judgeRouteChat, type RouteAndChat, routeAndChatOf } from '../../../engine/chat/route-chat.js';
import { tryChat } from '../../../engine/chat/send-chat.js';
import { whyNoStream } from '../../../engine/chat/streamable.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, attempt, type Judging, observeAll, together } from '../../../engine/judging.js';
import { globalIdentities, nodesReachedThrough, probedNodes } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import {
  fail,
  isSkippedForMissingSetting,
  needMissing,
  notApplicable,
  skippedForMissingSetting,
  unknown,
  withData,
} from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { fromExistingResponses } from '../../../engine/without-sending.js';
import type { Observation } from '../../../model/observation.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { TestCase } from '../../../model/test-case.js';
import type { TestResult } from '../../../model/test-result.js';
import { judgeTiming } from './judge-timing.js';
import type { StreamingKind } from './kind.js';
import { asStream, longestSpreadByNode, streamThroughBalancer, streamThroughNode } from './streams.js';
import type { StreamTiming } from './timing.js';

type Result = TestResult<StreamingKind>;

/** Streaming causes these failures if the same chat completes without streaming. */
const STREAM_FAILURES: readonly string[] = ['garbage', 'upstream-failed', 'no-answer'];
/** Any request may get these errors. Streaming is not their cause if other requests get them too. */
const GENERAL_ERRORS: readonly string[] = ['gateway-error', 'internal-error'];

/** Whether any request of the run that is not a stream got a 5xx from a node or a proxy. */
const doOtherRequestsFail = sharedAcrossCases(
  () => '',
  function* (_ctx, _: undefined): Judging<boolean> {
    const responses = yield* afterAll();
    return httpExchanges(responses.all()).some(({ request, reading }) => {
      const { status = 500, author } = reading;
      const isFromNodeOrProxy = author !== 'provider' && author !== 'unknown';
      return request.chat?.stream !== true && status >= 500 && isFromNodeOrProxy;
    });
  },
);

const declaresStreaming = (ctx: CheckContext, { route }: TestCase): boolean =>
  ctx.cluster.routes.some(({ id, expect }) => id === route && expect.streaming === true);

/**
 * Turns a result into "not evaluated", with `need` as the missing prerequisite.
 * A result about a missing setting is returned unchanged, because it tells the user what to add to the cluster file.
 */
const asMissingNeed = (result: Result, need: string): Result =>
  isSkippedForMissingSetting(result) ? result : needMissing(need, result.reason, result.evidence);

/** A route is slow if its non-streaming chat takes longer than this. A slow route is streamed only if it declares streaming. */
const MAX_UNDECLARED_CHAT_MS = 10_000;

function* whyNotStreamed(ctx: CheckContext, test: TestCase, { route, chat }: RouteAndChat): Judging<Result | undefined> {
  if (!declaresStreaming(ctx, test) && globalIdentities(ctx.cluster).length === 0)
    return skippedForMissingSetting('global', 'no global identity is declared');
  const origin = declaresStreaming(ctx, test) ? 'declared' : 'built-in';
  const skipResult = yield* attempt(whyNoStream(ctx, destinationOf(test), route, chat, origin));
  if (skipResult.kind === 'ended') return asMissingNeed(skipResult.verdict, "a node's list of providers");
  if (declaresStreaming(ctx, test)) return skipResult.value;
  if (skipResult.value !== undefined) return notApplicable('not-declared', skipResult.value.reason);
  const tookMs = (yield* slowestNonStreamingChat(ctx, test, chat))?.durationMs ?? 0;
  if (tookMs <= MAX_UNDECLARED_CHAT_MS) return undefined;
  return notApplicable('not-declared', `${route.id} is slow, so it is streamed only with expect.streaming: true`);
}

/** Returns the slowest non-streaming chat that completed on a node. These chats cost nothing extra, because they precede every stream. */
function* slowestNonStreamingChat(ctx: CheckContext, test: TestCase, chat: Chat): Judging<Observation | undefined> {
  const nodes = nodesReachedThrough(ctx, destinationOf(test));
  const sent = yield* together(nodes.map((node) => attempt(tryChat(ctx, { to: toNode(node), chat }))));
  const attempts = sent.filter((outcome) => outcome.kind === 'value').map(({ value }) => value);
  const completed = attempts.filter(({ meaning }) => meaning?.code === 'completed').map(({ question }) => question);
  return maxBy(yield* observeAll(completed), ({ durationMs }) => durationMs);
}

/** The test case fails only if streaming is the cause. The check `route-matrix` reports other causes. */
function* judgeFailed(ctx: CheckContext, test: TestCase, chat: Chat, result: TestResult<ChatKind>): Judging<Result> {
  if (result.status !== 'fail') return result;

  const isCausedByStreaming =
    STREAM_FAILURES.includes(result.code) || (GENERAL_ERRORS.includes(result.code) && !(yield* doOtherRequestsFail(ctx, undefined)));
  if (isCausedByStreaming && !declaresStreaming(ctx, test)) {
    if (test.node !== undefined) return result;
    // The balancer fails only if the stream completed on every node.
    const nodesWithCompletedStream = yield* longestSpreadByNode(ctx, chat);
    if (nodesWithCompletedStream.size === probedNodes(ctx.cluster).length) return result;
  }
  const routeMatrixResult = (yield* fromExistingResponses(ctx, (readOnlyCtx) => judgeRouteChat(readOnlyCtx, test))).result;
  if (isSkippedForMissingSetting(routeMatrixResult)) return routeMatrixResult;
  return needMissing('a stream that completes', result.reason, result.evidence, { chat: result.code });
}

/** Returns a result if the content of a stream is defective, regardless of its timing. */
function defectOf({ request, http }: StreamTiming): Result | undefined {
  if (http.truncated) return unknown('inconclusive', 'the stream is too long to store', [request.key], { because: 'body-too-large' });
  const defects = streamDefects(http.body, request.chat?.mayEndEarly === true);
  return defects.length === 0
    ? undefined
    : fail('garbage', `the stream is truncated or malformed: ${defects.join(', ')}`, [request.key], { defects });
}

type ProviderData = Pick<Partial<ChatData>, 'provider' | 'candidates'>;

function* judgeChat(ctx: CheckContext, test: TestCase, routeAndChat: RouteAndChat, providerData: ProviderData): Judging<Result> {
  const skipped = yield* whyNotStreamed(ctx, test, routeAndChat);
  if (skipped !== undefined) return withData(skipped, providerData);
  const chat = asStream(routeAndChat);
  const streams = yield* attempt(
    test.node === undefined ? streamThroughBalancer(ctx, chat) : streamThroughNode(ctx, { node: test.node, chat }),
  );
  if (streams.kind === 'ended') return withData(asMissingNeed(streams.verdict, 'a way to ask for a stream'), providerData);
  const { done, failed } = streams.value;
  // A record from an earlier version of this tool may lack the stream, unless the route declares streaming.
  const wasNeverSent = done.length === 0 && failed?.data.because === 'not-asked';
  if (wasNeverSent && !declaresStreaming(ctx, test))
    return withData(notApplicable('not-declared', 'the run sent no such stream'), providerData);
  if (failed !== undefined) return yield* judgeFailed(ctx, test, chat, withData(failed, providerData));
  for (const stream of done) {
    const defect = defectOf(stream);
    if (defect !== undefined) return withData(defect, providerData);
  }
  return withData(yield* judgeTiming(ctx, test, chat, done), providerData);
}

export function* judgeStreams(ctx: CheckContext, test: TestCase): Judging<Result> {
  const routeAndChat = routeAndChatOf(ctx, test);
  if (routeAndChat === undefined) return needMissing('a model in a known grammar', `the model of ${test.route} is not a valid model name`);
  const factors = yield* chatFactors(ctx, test, routeAndChat);
  const { provider, candidates } = factors;
  const providerData = omitUndefined({ provider, candidates });
  return { ...(yield* judgeChat(ctx, test, routeAndChat, providerData)), factors };
}
