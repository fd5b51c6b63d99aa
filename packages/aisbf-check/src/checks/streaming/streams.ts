import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { attempt, type Judging, observe, together } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { answered } from '../core/responses.js';
import { shared } from '../core/shared.js';
import { withoutSending } from '../core/without-sending.js';
import { chatRequest } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { type ChatKind, chatResult } from '../scenarios/chat-result.js';
import type { Chat } from '../scenarios/identity-chat.js';
import type { Subject } from '../scenarios/route-chat.js';
import { sendThroughBalancer, tried } from '../scenarios/send-chat.js';
import { compareBalancer, FLAT_MS, longestOf, type Streamed, timesOf } from './timing.js';

/** A stream that came at once is requested again, at most so often in all: a stalled observer sees one now and then, a buffer always. */
export const MAX_TRIES = 3;

/** The chat of a route as a stream, whether the route says so or not. */
export const asStream = ({ chat }: Subject): Chat => ({ ...chat, stream: true });

/** The streams of one chat through one destination, each with a prompt of its own. */
export interface Streams {
  readonly done: readonly Streamed[];
  /** What came of the one that did not complete; none that follows is judged. */
  readonly failed?: TestResult<ChatKind>;
}

/** Goes on from the first stream as long as those that came leave a doubt. */
function* streamsFrom(
  ctx: CheckContext,
  to: Destination,
  chat: Chat,
  first: HttpRequest,
  doubts: (done: readonly Streamed[]) => boolean,
): Judging<Streams> {
  const done: Streamed[] = [];
  const again = (nth: string) =>
    chatRequest(ctx, { to, ...chat, providers: first.chat?.providers, mayEndEarly: first.chat?.mayEndEarly, nth });
  let request: HttpRequest | undefined = first;
  while (request !== undefined) {
    const result: TestResult<ChatKind> = yield* chatResult(ctx, request, {}, { status: 200, streaming: true });
    if (result.code === 'gateway-error' && done.length === 0) {
      // A second one shows whether a proxy refuses every stream, or failed once.
      const control = again('control');
      if (control !== undefined) yield* observe({ ...control, isOptional: true });
    }
    if (result.status !== 'pass') return { done, failed: result };
    done.push(timesOf(request, (yield* answered(request)).http));
    const goesOn = done.length < MAX_TRIES && doubts(done);
    request = goesOn ? again(`again ${done.length}`) : undefined;
  }
  return { done };
}

const chatName = ({ identity, model }: Chat): string => JSON.stringify([identity.id, model]);

interface ThroughNode {
  readonly node: string;
  readonly chat: Chat;
}

/** Streams a chat through one node, and only through this one: what it may reach elsewhere was not looked at. */
export const nodeStreams = shared(
  ({ node, chat }: ThroughNode) => JSON.stringify([node, chatName(chat)]),
  function* (ctx, { node, chat }): Judging<Streams> {
    const to = toNode(node);
    const { question: request } = yield* tried(ctx, { to, chat });
    return yield* streamsFrom(ctx, to, chat, request, (done) => longestOf(done) < FLAT_MS);
  },
);

const spreads = shared(chatName, function* (ctx, chat: Chat): Judging<ReadonlyMap<string, number>> {
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const streams = yield* together(nodes.map((node) => attempt(nodeStreams(ctx, { node, chat }))));
  return new Map(
    streams.flatMap((one, at) => {
      const node = nodes[at];
      return node === undefined || one.kind === 'ended' || one.value.done.length === 0 ? [] : [[node, longestOf(one.value.done)] as const];
    }),
  );
});

/** The longest time over which each node was seen to stream that chat; nodes where no stream of it completed are left out. */
export const spreadsOn = (ctx: CheckContext, chat: Chat): Judging<ReadonlyMap<string, number>> =>
  withoutSending(ctx, (look) => spreads(look, chat));

/** How long the shortest of a node's streams took. */
export interface SteadySpread {
  readonly spreadMs: number;
  /** Streams that the run did not send: it was cut off, or a version made it that was content with fewer. */
  readonly notSent: readonly string[];
}

const wasNotSent = (result: TestResult<ChatKind> | undefined): boolean => result?.data.because === 'not-asked';

/** The shortest of all its tries on a node; undefined where one of them did not complete. Sends those that were not needed before. */
const steadySpread = shared(
  ({ node, chat }: ThroughNode) => JSON.stringify([node, chatName(chat)]),
  function* (ctx, { node, chat }): Judging<SteadySpread | undefined> {
    const to = toNode(node);
    const { question: request } = yield* tried(ctx, { to, chat });
    const { done, failed } = yield* streamsFrom(ctx, to, chat, request, () => true);
    const notSent = wasNotSent(failed) ? (failed?.evidence ?? []) : [];
    if (done.length === 0 || (done.length < MAX_TRIES && notSent.length === 0)) return undefined;
    return { spreadMs: Math.min(...done.map(({ spreadMs }) => spreadMs)), notSent };
  },
);

/**
 * {@link spreadsOn}, each the shortest of as many tries as a stream that came at once got: an observer that stalled for a moment saw one of them come over
 * time, hardly all.
 */
export function* steadySpreadsOn(ctx: CheckContext, chat: Chat, nodes: readonly string[]): Judging<ReadonlyMap<string, SteadySpread>> {
  const spreads = yield* together(nodes.map((node) => attempt(steadySpread(ctx, { node, chat }))));
  return new Map(
    spreads.flatMap((one, at) => {
      const node = nodes[at];
      return node === undefined || one.kind === 'ended' || one.value === undefined ? [] : [[node, one.value] as const];
    }),
  );
}

/** Streams a chat through the balancer, after the direct ones of all nodes. */
export const balancerStreams = shared(chatName, function* (ctx, chat: Chat): Judging<Streams> {
  const first = yield* sendThroughBalancer(ctx, chat);
  const direct = yield* spreadsOn(ctx, chat);
  return yield* streamsFrom(ctx, { kind: 'balancer' }, chat, first, (done) => compareBalancer(direct, done).isHeld);
});
