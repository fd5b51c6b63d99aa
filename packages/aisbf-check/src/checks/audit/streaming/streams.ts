import type { Chat } from '../../../engine/chat/identity-chat.js';
import { type ChatKind, sendAndJudgeChat } from '../../../engine/chat/judge-chat.js';
import type { RouteAndChat } from '../../../engine/chat/route-chat.js';
import { sendThroughBalancer, tryChat } from '../../../engine/chat/send-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging, observe, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { toNode } from '../../../engine/probes/http.js';
import { answered } from '../../../engine/responses.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { fromExistingResponses } from '../../../engine/without-sending.js';
import type { Destination, HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { compareBalancer, longestSpreadMs, MIN_UNBUFFERED_SPREAD_MS, type StreamTiming, streamTimingOf } from './timing.js';

/**
 * A stream whose chunks arrive all at once is sent up to this many times. A buffering proxy affects every try. A brief stall of this
 * process looks like buffering too, but rarely affects every try.
 */
export const MAX_TRIES = 3;

export const asStream = ({ chat }: RouteAndChat): Chat => ({ ...chat, stream: true });

/** The streams of one chat through one destination, each with a unique prompt. */
export interface Streams {
  /** The streams that completed. */
  readonly done: readonly StreamTiming[];
  /** The result of the stream that did not complete. No further stream is judged after it. */
  readonly failed?: TestResult<ChatKind>;
}

function* sendStreams(
  ctx: CheckContext,
  to: Destination,
  chat: Chat,
  first: HttpRequest,
  needsAnother: (done: readonly StreamTiming[]) => boolean,
): Judging<Streams> {
  const done: StreamTiming[] = [];
  const repeatedRequest = (nth: string) =>
    chatRequest(ctx, { to, ...chat, providers: first.chat?.providers, mayEndEarly: first.chat?.mayEndEarly, nth });
  let request: HttpRequest | undefined = first;
  while (request !== undefined) {
    const result: TestResult<ChatKind> = yield* sendAndJudgeChat(ctx, request, {}, { status: 200, streaming: true });
    if (result.code === 'gateway-error' && done.length === 0) {
      // A second stream shows whether a proxy rejects every stream or failed only once.
      const control = repeatedRequest('control');
      if (control !== undefined) yield* observe({ ...control, isOptional: true });
    }
    if (result.status !== 'pass') return { done, failed: result };
    done.push(streamTimingOf(request, (yield* answered(request)).http));
    const shouldRepeat = done.length < MAX_TRIES && needsAnother(done);
    request = shouldRepeat ? repeatedRequest(`again ${done.length}`) : undefined;
  }
  return { done };
}

const chatKey = ({ identity, model }: Chat): string => JSON.stringify([identity.id, model]);

interface ThroughNode {
  readonly node: string;
  readonly chat: Chat;
}

export const streamThroughNode = sharedAcrossCases(
  ({ node, chat }: ThroughNode) => JSON.stringify([node, chatKey(chat)]),
  function* (ctx, { node, chat }): Judging<Streams> {
    const to = toNode(node);
    const { question } = yield* tryChat(ctx, { to, chat });
    return yield* sendStreams(ctx, to, chat, question, (done) => longestSpreadMs(done) < MIN_UNBUFFERED_SPREAD_MS);
  },
);

const measureLongestSpreads = sharedAcrossCases(chatKey, function* (ctx, chat: Chat): Judging<ReadonlyMap<string, number>> {
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const streams = yield* together(nodes.map((node) => attempt(streamThroughNode(ctx, { node, chat }))));
  return new Map(
    streams.flatMap((stream, index) => {
      const node = nodes[index];
      if (node === undefined || stream.kind === 'ended') return [];
      const { done } = stream.value;
      return done.length === 0 ? [] : [[node, longestSpreadMs(done)] as const];
    }),
  );
});

/** Returns each node's longest spread from the streams that were already sent. Omits nodes without a completed stream. */
export const longestSpreadByNode = (ctx: CheckContext, chat: Chat): Judging<ReadonlyMap<string, number>> =>
  fromExistingResponses(ctx, (readOnlyCtx) => measureLongestSpreads(readOnlyCtx, chat));

export interface ShortestSpread {
  readonly spreadMs: number;
  /** The request keys of the streams that were not sent. The run ended early, or an earlier version of this tool sent fewer streams. */
  readonly notSent: readonly string[];
}

const wasNotSent = (result: TestResult<ChatKind> | undefined): boolean => result?.data.because === 'not-asked';

/** Sends all {@link MAX_TRIES} streams to a node and returns the shortest spread. Returns undefined if one of them did not complete. */
const measureShortestSpread = sharedAcrossCases(
  ({ node, chat }: ThroughNode) => JSON.stringify([node, chatKey(chat)]),
  function* (ctx, { node, chat }): Judging<ShortestSpread | undefined> {
    const to = toNode(node);
    const { question } = yield* tryChat(ctx, { to, chat });
    const { done, failed } = yield* sendStreams(ctx, to, chat, question, () => true);
    const notSent = wasNotSent(failed) ? (failed?.evidence ?? []) : [];
    const hasFailedStream = done.length < MAX_TRIES && notSent.length === 0;
    if (done.length === 0 || hasFailedStream) return undefined;
    return { spreadMs: Math.min(...done.map(({ spreadMs }) => spreadMs)), notSent };
  },
);

/**
 * Like {@link longestSpreadByNode}, but returns the shortest spread of several streams. A brief stall of this process can stretch one stream, but
 * hardly all of them.
 */
export function* shortestSpreadByNode(
  ctx: CheckContext,
  chat: Chat,
  nodes: readonly string[],
): Judging<ReadonlyMap<string, ShortestSpread>> {
  const spreads = yield* together(nodes.map((node) => attempt(measureShortestSpread(ctx, { node, chat }))));
  return new Map(
    spreads.flatMap((spread, index) => {
      const node = nodes[index];
      if (node === undefined || spread.kind === 'ended' || spread.value === undefined) return [];
      return [[node, spread.value] as const];
    }),
  );
}

/** Streams a chat through the balancer, after it was streamed directly from every node. */
export const streamThroughBalancer = sharedAcrossCases(chatKey, function* (ctx, chat: Chat): Judging<Streams> {
  const first = yield* sendThroughBalancer(ctx, chat);
  const spreadByNode = yield* longestSpreadByNode(ctx, chat);
  const looksBuffered = (done: readonly StreamTiming[]): boolean => compareBalancer(spreadByNode, done).isHeld;
  return yield* sendStreams(ctx, { kind: 'balancer' }, chat, first, looksBuffered);
});
