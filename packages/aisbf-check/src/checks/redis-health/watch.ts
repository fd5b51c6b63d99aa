import type { Observation, StoreWatch } from '../../model/observation.js';
import type { HttpRequest, RedisRequest } from '../../model/probe-request.js';
import { lengthOf } from '../../patterns/moments.js';
import { PAUSE_MS } from '../../patterns/pauses.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, end, type Judging, observe, observeAll, type Responses } from '../core/judging.js';
import { allowed, probedNodes } from '../core/nodes.js';
import { needMissing } from '../core/results.js';
import { shared } from '../core/shared.js';
import { withoutResponse } from '../core/without-response.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';
import { redisRequest } from '../probes/redis.js';
import { mayRepeat } from '../scenarios/repeated-reads.js';
import { isProvenLate, type Late, lateReplies } from './late.js';

/** A short run is watched for so long at least. */
const MIN_MS = 500;
/** Where replies came late, Redis and nodes are looked at side by side for so long, when nothing else is under way. */
const SECOND_LOOK_MS = 7_000;
/** As earlier versions asked for it. */
const FIRST_ASKED = { name: 'watched', afterMs: 4_000 } as const;
const NODE_EVERY_MS = 200;
/** One late reply is chance. */
const WORTH_A_SECOND_LOOK = 2;

/** Requests to nodes that a second look takes. */
const CONTROLS = SECOND_LOOK_MS / NODE_EVERY_MS;
/** Those of a second and a third look. */
export const MAX_CONTROLS = 2 * CONTROLS;

export const watchRequest = (): RedisRequest => redisRequest({ name: 'watch' });

/** The same with keys of our own under the prefixes of the nodes, so that whoever deletes those deletes ours too. */
export const canaryRequest = ({ cluster: { redis } }: CheckContext): RedisRequest =>
  redisRequest({
    name: 'watch',
    canariesUnder: [...new Set([redis?.responsePrefix, redis?.cachePrefix].filter((prefix) => prefix !== undefined))],
  });

/** All that was seen of Redis by the end of a run. */
export interface Watched {
  readonly watch: StoreWatch;
  readonly late: readonly Late[];
  /** Those of the second look; undefined where there was no need for one. */
  readonly again: readonly Late[] | undefined;
  readonly responses: Responses;
  readonly evidence: readonly string[];
}

/** The root page needs no store. */
function controls(ctx: CheckContext, first = 0): readonly HttpRequest[] {
  const nodes = probedNodes(ctx.cluster);
  const { path } = ctx.contract.endpoints.root;
  return Array.from({ length: CONTROLS }, (_, nth) => {
    const to = toNode(nodes[nth % nodes.length]?.id ?? '');
    return {
      ...getRequest(ctx, { to, bearer: asNobody, path, nth: `beside-redis-${first + nth}`, pauseMs: nth * NODE_EVERY_MS }),
      isOptional: true,
    };
  });
}

function watchIn({ outcome, question }: Observation): StoreWatch {
  const unanswered = withoutResponse(question, outcome);
  if (unanswered !== undefined) end(unanswered);
  const watch = outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.watch : undefined;
  return watch ?? end(needMissing('a watch', 'Redis was not watched in this run'));
}

/** One long pause, or failures among successes: a run that observes its cluster has the time to see whether they return. */
function isUnsettled(ctx: CheckContext, { looks = [], writes }: StoreWatch, late: readonly Late[]): boolean {
  if (!mayRepeat(ctx) || looks.length === 0) return false;
  const refusesAll = writes.refused > 0 && writes.refused === writes.tried;
  return late.some((one) => lengthOf(one) >= PAUSE_MS) || looks.some(([, , kind, failed]) => failed && !(refusesAll && kind === 'writes'));
}

/** Long pauses that are some seconds apart show once or twice in a look, which is too few. */
function* thirdLook(ctx: CheckContext, all: readonly Late[], again: readonly Late[]): Judging<Observation | undefined> {
  if (!mayRepeat(ctx) || !again.some((one) => lengthOf(one) >= PAUSE_MS) || isProvenLate(all, again, yield* afterAll())) return undefined;
  const look: RedisRequest = { ...redisRequest({ name: 'watched', afterMs: SECOND_LOOK_MS }, 'a third time'), isOptional: true };
  const [observation] = yield* observeAll([look, ...controls(ctx, CONTROLS)]);
  return observation?.outcome.kind === 'answered' ? observation : undefined;
}

/** Starts the watch. Ends the test case where Redis gives no reply. */
function* beginWatch(ctx: CheckContext): Judging<Observation> {
  const begin = watchRequest();
  const began = yield* observe(begin);
  const unanswered = withoutResponse(begin, began.outcome);
  if (unanswered !== undefined) end(unanswered);
  if (allowed(ctx, 'mutates')) yield* observe(canaryRequest(ctx));
  return began;
}

/** What the watch has seen before the run's chats; undefined where it writes no canary key. */
export function* watchedSoFar(ctx: CheckContext): Judging<Pick<Watched, 'watch' | 'evidence'> | undefined> {
  if (!mayRepeat(ctx) || !allowed(ctx, 'mutates')) return undefined;
  yield* beginWatch(ctx);
  const look: RedisRequest = { ...redisRequest({ name: 'watched', afterMs: 0 }, 'so far'), isOptional: true };
  const observation = yield* observe(look);
  return observation.outcome.kind === 'answered' ? { watch: watchIn(observation), evidence: [look.key] } : undefined;
}

/** Watches Redis beside everything that the run sends. Ends the test case where it gives no reply. */
export function* firstLook(
  ctx: CheckContext,
): Judging<{ began: Observation; look: RedisRequest; first: StoreWatch; responses: Responses }> {
  const began = yield* beginWatch(ctx);
  const responses = yield* afterAll();
  const look = redisRequest({ name: 'watched', afterMs: MIN_MS });
  return { began, look, responses, first: watchIn(yield* observe(look)) };
}

/** The same until the run ends, and once more where it seemed late. */
export const watched = shared(
  () => '',
  function* (ctx, _: undefined): Judging<Watched> {
    const { began, look, first } = yield* firstLook(ctx);
    const late = lateReplies(first, began.atMs);
    if (late.length < WORTH_A_SECOND_LOOK && !isUnsettled(ctx, first, late))
      return { watch: first, late, again: undefined, responses: yield* afterAll(), evidence: [look.key] };
    const second = redisRequest({ name: 'watched', afterMs: SECOND_LOOK_MS }, 'again', FIRST_ASKED);
    const [observation] = yield* observeAll([second, ...controls(ctx)]);
    const watch = observation === undefined ? first : watchIn(observation);
    // A command that needs no key tells a Redis that fails reads or writes from one that has stopped.
    if (watch.looks?.at(-1)?.[3]) yield* observe({ ...redisRequest({ name: 'time' }, 'at the end'), isOptional: true });
    const lateIn = (seen: StoreWatch) => {
      const all = lateReplies(seen, began.atMs);
      return { watch: seen, late: all, again: all.filter(({ fromMs }) => fromMs >= (observation?.atMs ?? 0)) };
    };
    const third = yield* thirdLook(ctx, lateIn(watch).late, lateIn(watch).again);
    const evidence = [...(third === undefined ? [] : [third.question.key]), second.key, look.key];
    return { ...lateIn(third === undefined ? watch : watchIn(third)), responses: yield* afterAll(), evidence };
  },
);
