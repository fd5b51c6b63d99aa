import { maxBy } from 'es-toolkit';
import { streamDefects } from '../../contracts/event-stream.js';
import { httpExchanges } from '../../contracts/exchange.js';
import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, attempt, type Judging, observeAll, together } from '../core/judging.js';
import { globalIdentities, nodesReachedThrough, probedNodes } from '../core/nodes.js';
import {
  fail,
  isSkippedForMissingSetting,
  needMissing,
  notApplicable,
  skippedForMissingSetting,
  unknown,
  withData,
} from '../core/results.js';
import { sharedAcrossCases } from '../core/shared.js';
import { fromExistingResponses } from '../core/without-sending.js';
import { toNode } from '../probes/http.js';
import type { ChatData, ChatKind } from '../scenarios/chat-result.js';
import type { Chat } from '../scenarios/identity-chat.js';
import { chatFactors, destinationOf, judgeRouteChat, type RouteAndChat, routeAndChatOf } from '../scenarios/route-chat.js';
import { tryChat } from '../scenarios/send-chat.js';
import { whyNoStream } from '../scenarios/streamable.js';
import { judgeTiming } from './judge-timing.js';
import type { StreamingKind } from './kind.js';
import { asStream, longestSpreadByNode, streamThroughBalancer, streamThroughNode } from './streams.js';
import type { StreamTiming } from './timing.js';

// Evaluates one test case of the check `streaming`. Its `RouteAndChat` is a route with the chat that calls it. A test case without a node goes
// through the balancer.

type Result = TestResult<StreamingKind>;

/** These failures are attributed to streaming if the same chat completes without it. */
const STREAM_FAILURES: readonly string[] = ['garbage', 'upstream-failed', 'no-answer'];
/** Any request may get these errors. If other requests get them too, their checks report the cause. */
const GENERAL_ERRORS: readonly string[] = ['gateway-error', 'internal-error'];

/** Whether any request of the run that is not a stream got a 5xx from a node or a proxy. */
const doOtherRequestsFail = sharedAcrossCases(
  // The cache key is constant, so this runs once for all test cases of a run.
  () => '',
  function* (_ctx, _: undefined): Judging<boolean> {
    const responses = yield* afterAll();
    return httpExchanges(responses.all()).some(({ request, reading: { status = 500, author } }) => {
      const isFromNodeOrProxy = author !== 'provider' && author !== 'unknown';
      return request.chat?.stream !== true && status >= 500 && isFromNodeOrProxy;
    });
  },
);

const declaresStreaming = (ctx: CheckContext, { route }: TestCase): boolean =>
  ctx.cluster.routes.some(({ id, expect }) => id === route && expect.streaming === true);

/** Turns a result into "not evaluated" for lack of `need`. A result about a key that the cluster file lacks stays, as it says what to add. */
const asMissingNeed = (result: Result, need: string): Result =>
  isSkippedForMissingSetting(result) ? result : needMissing(need, result.reason, result.evidence);

/** A route whose plain chat takes longer is streamed only if it declares streaming: each of up to 3 streams would take as long again. */
const MAX_UNDECLARED_CHAT_MS = 10_000;

/** Returns the result of a test case that sends no stream, or undefined if a stream is to be sent. */
function* whyNotStreamed(ctx: CheckContext, testCase: TestCase, { route, chat }: RouteAndChat): Judging<Result | undefined> {
  if (!declaresStreaming(ctx, testCase) && globalIdentities(ctx.cluster).length === 0)
    return skippedForMissingSetting('global', 'no global identity is declared');
  const risk = yield* attempt(whyNoStream(ctx, destinationOf(testCase), route, chat));
  if (risk.kind === 'ended') return asMissingNeed(risk.verdict, "a node's list of providers");
  if (declaresStreaming(ctx, testCase)) return risk.value;
  if (risk.value !== undefined) return notApplicable('not-declared', risk.value.reason);
  const tookMs = (yield* plainChatOf(ctx, testCase, chat))?.durationMs ?? 0;
  if (tookMs <= MAX_UNDECLARED_CHAT_MS) return undefined;
  return notApplicable('not-declared', `${route.id} is slow, so it is streamed only with expect.streaming: true`);
}

/** Returns the slowest completed non-streaming chat of a direct route. That chat must precede the stream anyway. */
function* plainChatOf(ctx: CheckContext, testCase: TestCase, chat: Chat): Judging<Observation | undefined> {
  const nodes = nodesReachedThrough(ctx, destinationOf(testCase));
  const sent = yield* together(nodes.map((node) => attempt(tryChat(ctx, { to: toNode(node), chat }))));
  const attempts = sent.filter((outcome) => outcome.kind === 'value').map(({ value }) => value);
  const completed = attempts.filter(({ meaning }) => meaning?.code === 'completed').map(({ question: request }) => request);
  return maxBy(yield* observeAll(completed), ({ durationMs }) => durationMs);
}

/** Evaluates a stream that did not complete. It fails here only if streaming is the cause. Otherwise the check `route-matrix` reports it. */
function* judgeFailed(ctx: CheckContext, testCase: TestCase, chat: Chat, result: TestResult<ChatKind>): Judging<Result> {
  if (result.status !== 'fail') return result;

  const isCausedByStreaming =
    STREAM_FAILURES.includes(result.code) || (GENERAL_ERRORS.includes(result.code) && !(yield* doOtherRequestsFail(ctx, undefined)));
  if (isCausedByStreaming && !declaresStreaming(ctx, testCase)) {
    if (testCase.node !== undefined) return result;
    // The balancer fails only if the same stream completed on every node. `longestSpreadByNode` has an entry for each node where it did.
    const completing = yield* longestSpreadByNode(ctx, chat);
    if (completing.size === probedNodes(ctx.cluster).length) return result;
  }
  const { verdict: matrix } = yield* fromExistingResponses(ctx, (readOnlyCtx) => judgeRouteChat(readOnlyCtx, testCase));
  if (isSkippedForMissingSetting(matrix)) return matrix;
  return needMissing('a stream that completes', result.reason, result.evidence, { chat: result.code });
}

/** Returns a result if the content of a stream is defective, regardless of its timing. */
function defectOf({ question: request, http }: StreamTiming): Result | undefined {
  if (http.truncated) return unknown('inconclusive', 'the stream is too long to store', [request.key], { because: 'body-too-large' });
  const defects = streamDefects(http.body, request.chat?.mayEndEarly === true);
  return defects.length === 0
    ? undefined
    : fail('garbage', `the stream is truncated or malformed: ${defects.join(', ')}`, [request.key], { defects });
}

/** The providers behind a route, as far as they are known. */
type ProviderData = Pick<Partial<ChatData>, 'provider' | 'candidates'>;

function* judgeChat(ctx: CheckContext, testCase: TestCase, subject: RouteAndChat, providerData: ProviderData): Judging<Result> {
  const skipped = yield* whyNotStreamed(ctx, testCase, subject);
  if (skipped !== undefined) return withData(skipped, providerData);
  const chat = asStream(subject);
  const streams = yield* attempt(
    testCase.node === undefined ? streamThroughBalancer(ctx, chat) : streamThroughNode(ctx, { node: testCase.node, chat }),
  );
  if (streams.kind === 'ended') return withData(asMissingNeed(streams.verdict, 'a way to ask for a stream'), providerData);
  const { done, failed } = streams.value;
  // Earlier versions streamed to fewer providers, so their records may lack a stream that no route declares.
  if (done.length === 0 && failed?.data.because === 'not-asked' && !declaresStreaming(ctx, testCase))
    return withData(notApplicable('not-declared', 'the run sent no such stream'), providerData);
  if (failed !== undefined) return yield* judgeFailed(ctx, testCase, chat, withData(failed, providerData));
  for (const stream of done) {
    const defect = defectOf(stream);
    if (defect !== undefined) return withData(defect, providerData);
  }
  return withData(yield* judgeTiming(ctx, testCase, chat, done), providerData);
}

/** Judges the streams of one route, as one identity, through one node or the balancer. */
export function* judgeStreams(ctx: CheckContext, testCase: TestCase): Judging<Result> {
  const subject = routeAndChatOf(ctx, testCase);
  if (subject === undefined) return needMissing('a model in a known grammar', `the model of ${testCase.route} is not a valid model name`);
  const factors = yield* chatFactors(ctx, testCase, subject);
  const { provider, candidates } = factors;
  const providerData = omitUndefined({ provider, candidates });
  return { ...(yield* judgeChat(ctx, testCase, subject, providerData)), factors };
}
