import { maxBy } from 'es-toolkit';
import { streamDefects } from '../../contracts/event-stream.js';
import { httpExchanges } from '../../contracts/exchange.js';
import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, attempt, type Judging, observeAll, together } from '../core/judging.js';
import { globalIdentities, nodesBehind, probedNodes } from '../core/nodes.js';
import { fail, isUndeclared, needMissing, notApplicable, undeclared, unknown, withData } from '../core/results.js';
import { shared } from '../core/shared.js';
import { withoutSending } from '../core/without-sending.js';
import { toNode } from '../probes/http.js';
import type { ChatData, ChatKind } from '../scenarios/chat-result.js';
import type { Chat } from '../scenarios/identity-chat.js';
import { chatFactors, destinationOf, routeChat, type Subject, subjectOf } from '../scenarios/route-chat.js';
import { tried } from '../scenarios/send-chat.js';
import { whyNoStream } from '../scenarios/streamable.js';
import { judgeTiming } from './judge-timing.js';
import type { StreamingKind } from './kind.js';
import { asStream, balancerStreams, nodeStreams, spreadsOn } from './streams.js';
import type { Streamed } from './timing.js';

type Result = TestResult<StreamingKind>;

/** Failures that a stream has of its own, where the same chat completes without streaming. */
const OWN: readonly string[] = ['garbage', 'upstream-failed', 'no-answer'];
/** Errors that any request may get. Where others get them too, those checks report the cause. */
const ERRORS: readonly string[] = ['gateway-error', 'internal-error'];

const othersFail = shared(
  () => '',
  function* (_ctx, _: undefined): Judging<boolean> {
    return httpExchanges((yield* afterAll()).all()).some(
      ({ request, reading: { status = 500, author } }) =>
        request.chat?.stream !== true && status >= 500 && author !== 'provider' && author !== 'unknown',
    );
  },
);

const isDeclared = (ctx: CheckContext, { route }: TestCase): boolean =>
  ctx.cluster.routes.some(({ id, expect }) => id === route && expect.streaming === true);

/** What only lacks a declaration says itself what to write. */
const unlessUndeclared = (result: Result, need: string): Result =>
  isUndeclared(result) ? result : needMissing(need, result.reason, result.evidence);

/** A stream of a slower model costs as much time again, up to three times, and may block its node meanwhile. */
const MAX_UNDECLARED_CHAT_MS = 10_000;

/** Returns the result of a test case that sends no stream, or undefined if a stream is to be sent. */
function* notStreamed(ctx: CheckContext, testCase: TestCase, { route, chat }: Subject): Judging<Result | undefined> {
  if (!isDeclared(ctx, testCase) && globalIdentities(ctx.cluster).length === 0)
    return undeclared('global', 'no global identity is declared');
  const risk = yield* attempt(whyNoStream(ctx, destinationOf(testCase), route, chat));
  if (risk.kind === 'ended') return unlessUndeclared(risk.verdict, "a node's list of providers");
  if (isDeclared(ctx, testCase)) return risk.value;
  if (risk.value !== undefined) return notApplicable('not-declared', risk.value.reason);
  const tookMs = (yield* plainChatOf(ctx, testCase, chat))?.durationMs ?? 0;
  if (tookMs <= MAX_UNDECLARED_CHAT_MS) return undefined;
  return notApplicable('not-declared', `${route.id} is slow, so it is streamed only with expect.streaming: true`);
}

/** The completed plain chat of a direct route, which must precede its stream anyway. */
function* plainChatOf(ctx: CheckContext, testCase: TestCase, chat: Chat): Judging<Observation | undefined> {
  const nodes = nodesBehind(ctx, destinationOf(testCase));
  const sent = yield* together(nodes.map((node) => attempt(tried(ctx, { to: toNode(node), chat }))));
  const completed = sent.flatMap((one) => (one.kind === 'value' && one.value.meaning?.code === 'completed' ? one.value.question : []));
  return maxBy(yield* observeAll(completed), ({ durationMs }) => durationMs);
}

/** A stream that did not complete: its own failure, or the chat's, which route-matrix judges. */
function* judgeFailed(ctx: CheckContext, testCase: TestCase, chat: Chat, result: TestResult<ChatKind>): Judging<Result> {
  if (result.status !== 'fail') return result;

  const isOwn = OWN.includes(result.code) || (ERRORS.includes(result.code) && !(yield* othersFail(ctx, undefined)));
  if (isOwn && !isDeclared(ctx, testCase)) {
    if (testCase.node !== undefined) return result;
    const completing = yield* spreadsOn(ctx, chat);
    if (completing.size === probedNodes(ctx.cluster).length) return result;
  }
  const { verdict: matrix } = yield* withoutSending(ctx, (look) => routeChat(look, testCase));
  if (isUndeclared(matrix)) return matrix;
  return needMissing('a stream that completes', result.reason, result.evidence, { chat: result.code });
}

/** Defects of what came, whatever its timing. */
function defectOf({ question: request, http }: Streamed): Result | undefined {
  if (http.truncated)
    return unknown('inconclusive', 'the stream is longer than what is kept', [request.key], { because: 'body-too-large' });
  const defects = streamDefects(http.body, request.chat?.mayEndEarly === true);
  return defects.length === 0
    ? undefined
    : fail('garbage', `the stream is truncated or malformed: ${defects.join(', ')}`, [request.key], { defects });
}

/** What is known of the providers behind a route. */
type Known = Pick<Partial<ChatData>, 'provider' | 'candidates'>;

function* judgeChat(ctx: CheckContext, testCase: TestCase, subject: Subject, known: Known): Judging<Result> {
  const skipped = yield* notStreamed(ctx, testCase, subject);
  if (skipped !== undefined) return withData(skipped, known);
  const chat = asStream(subject);
  const streams = yield* attempt(
    testCase.node === undefined ? balancerStreams(ctx, chat) : nodeStreams(ctx, { node: testCase.node, chat }),
  );
  if (streams.kind === 'ended') return withData(unlessUndeclared(streams.verdict, 'a way to ask for a stream'), known);
  const { done, failed } = streams.value;
  // Earlier versions streamed to fewer providers, so their records may lack a stream that no route declares.
  if (done.length === 0 && failed?.data.because === 'not-asked' && !isDeclared(ctx, testCase))
    return withData(notApplicable('not-declared', 'the run sent no such stream'), known);
  if (failed !== undefined) return yield* judgeFailed(ctx, testCase, chat, withData(failed, known));
  for (const one of done) {
    const defect = defectOf(one);
    if (defect !== undefined) return withData(defect, known);
  }
  return withData(yield* judgeTiming(ctx, testCase, chat, done), known);
}

/** The streams of one route, as one identity gets them through one node or the balancer. */
export function* judgeStreams(ctx: CheckContext, testCase: TestCase): Judging<Result> {
  const subject = subjectOf(ctx, testCase);
  if (subject === undefined) return needMissing('a model in a known grammar', `the model of ${testCase.route} is not a valid model name`);
  const factors = yield* chatFactors(ctx, testCase, subject);
  const { provider, candidates } = factors;
  const known = { ...omitUndefined({ provider, candidates }) };
  return { ...(yield* judgeChat(ctx, testCase, subject, known)), factors };
}
