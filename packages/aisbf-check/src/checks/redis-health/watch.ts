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

// The watch is a background task of the runner that polls Redis throughout the run. The command `watch` starts it, and `watched` reads what
// it has seen so far.

/** Redis is watched for at least this long, even in a short run. */
const MIN_WATCH_MS = 500;
/** After slow replies, Redis and the nodes are polled side by side for this long, while nothing else is in flight. */
const CONFIRMATION_MS = 7_000;
/** The confirmation as earlier versions requested it. The probe's key is still derived from it, so that stored records match. */
const ORIGINAL_CONFIRMATION = { name: 'watched', afterMs: 4_000 } as const;
const CONTROL_INTERVAL_MS = 200;
/** A single slow reply may be chance. */
const MIN_LATE_TO_CONFIRM = 2;

/** The number of control requests to the nodes in one confirmation period. */
const CONTROLS = CONFIRMATION_MS / CONTROL_INTERVAL_MS;
/** There are at most 2 confirmation periods. */
export const MAX_CONTROLS = 2 * CONTROLS;

export const watchRequest = (): RedisRequest => redisRequest({ name: 'watch' });

/** Makes the watch also write canary keys. They use the nodes' prefixes, so whatever deletes the nodes' keys deletes them too. */
export const canaryRequest = ({ cluster: { redis } }: CheckContext): RedisRequest =>
  redisRequest({
    name: 'watch',
    canariesUnder: [...new Set([redis?.responsePrefix, redis?.cachePrefix].filter((prefix) => prefix !== undefined))],
  });

/** Everything that the watch has seen by the end of a run. */
export interface WatchSummary {
  readonly watch: StoreWatch;
  readonly late: readonly Late[];
  /** The slow replies of the confirmation period. Undefined if no confirmation was needed. */
  readonly again: readonly Late[] | undefined;
  readonly responses: Responses;
  readonly evidence: readonly string[];
}

/** Builds the control requests of a confirmation period. They get the root page, which needs neither Redis nor MySQL. */
function controlRequests(ctx: CheckContext, first = 0): readonly HttpRequest[] {
  const nodes = probedNodes(ctx.cluster);
  const { path } = ctx.contract.endpoints.root;
  return Array.from({ length: CONTROLS }, (_, nth) => {
    const to = toNode(nodes[nth % nodes.length]?.id ?? '');
    return {
      ...getRequest(ctx, { to, bearer: asNobody, path, nth: `beside-redis-${first + nth}`, pauseMs: nth * CONTROL_INTERVAL_MS }),
      isOptional: true,
    };
  });
}

function watchIn({ outcome, question }: Observation): StoreWatch {
  const noResponse = withoutResponse(question, outcome);
  if (noResponse !== undefined) end(noResponse);
  const watch = outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.watch : undefined;
  return watch ?? end(needMissing('a watch', 'Redis was not watched in this run'));
}

/** Whether one long pause or intermittent failures need confirmation. That is done only in a run that may repeat reads. */
function needsConfirmation(ctx: CheckContext, { looks: polls = [], writes }: StoreWatch, late: readonly Late[]): boolean {
  if (!mayRepeat(ctx) || polls.length === 0) return false;
  const refusesAll = writes.refused > 0 && writes.refused === writes.tried;
  return late.some((one) => lengthOf(one) >= PAUSE_MS) || polls.some(([, , kind, failed]) => failed && !(refusesAll && kind === 'writes'));
}

/** Runs a second confirmation period if needed. Long pauses that are seconds apart occur only once or twice in one period, which is too few. */
function* confirmAgain(ctx: CheckContext, late: readonly Late[], confirming: readonly Late[]): Judging<Observation | undefined> {
  if (!mayRepeat(ctx) || !confirming.some((one) => lengthOf(one) >= PAUSE_MS) || isProvenLate(late, confirming, yield* afterAll()))
    return undefined;
  const request: RedisRequest = { ...redisRequest({ name: 'watched', afterMs: CONFIRMATION_MS }, 'a third time'), isOptional: true };
  const [observation] = yield* observeAll([request, ...controlRequests(ctx, CONTROLS)]);
  return observation?.outcome.kind === 'answered' ? observation : undefined;
}

/** Starts the watch. Ends the test case if Redis does not respond. */
function* beginWatch(ctx: CheckContext): Judging<Observation> {
  const begin = watchRequest();
  const began = yield* observe(begin);
  const noResponse = withoutResponse(begin, began.outcome);
  if (noResponse !== undefined) end(noResponse);
  if (allowed(ctx, 'mutates')) yield* observe(canaryRequest(ctx));
  return began;
}

/** Returns what the watch has seen before the run's chats. Returns undefined unless the run may write canary keys and repeat reads. */
export function* watchedSoFar(ctx: CheckContext): Judging<Pick<WatchSummary, 'watch' | 'evidence'> | undefined> {
  if (!mayRepeat(ctx) || !allowed(ctx, 'mutates')) return undefined;
  yield* beginWatch(ctx);
  const request: RedisRequest = { ...redisRequest({ name: 'watched', afterMs: 0 }, 'so far'), isOptional: true };
  const observation = yield* observe(request);
  return observation.outcome.kind === 'answered' ? { watch: watchIn(observation), evidence: [request.key] } : undefined;
}

/** Watches Redis until all other probes of the run are done, and reads the results (`first`). Ends the test case if Redis does not respond. */
export function* watchUntilRunEnds(
  ctx: CheckContext,
): Judging<{ began: Observation; look: RedisRequest; first: StoreWatch; responses: Responses }> {
  const began = yield* beginWatch(ctx);
  const responses = yield* afterAll();
  const look = redisRequest({ name: 'watched', afterMs: MIN_WATCH_MS });
  return { began, look, responses, first: watchIn(yield* observe(look)) };
}

/** Watches Redis until the run ends, and for up to 2 confirmation periods if it seemed slow. All test cases share the result. */
export const watchRedis = shared(
  () => '',
  function* (ctx, _: undefined): Judging<WatchSummary> {
    const { began, look, first } = yield* watchUntilRunEnds(ctx);
    const late = lateReplies(first, began.atMs);
    if (late.length < MIN_LATE_TO_CONFIRM && !needsConfirmation(ctx, first, late))
      return { watch: first, late, again: undefined, responses: yield* afterAll(), evidence: [look.key] };
    const confirmation = redisRequest({ name: 'watched', afterMs: CONFIRMATION_MS }, 'again', ORIGINAL_CONFIRMATION);
    const [observation] = yield* observeAll([confirmation, ...controlRequests(ctx)]);
    const watch = observation === undefined ? first : watchIn(observation);
    // After a failed poll, a command without a key shows whether Redis has stopped or only fails reads or writes.
    const [, , , lastPollFailed] = watch.looks?.at(-1) ?? [];
    if (lastPollFailed) yield* observe({ ...redisRequest({ name: 'time' }, 'at the end'), isOptional: true });
    const lateIn = (seen: StoreWatch) => {
      const all = lateReplies(seen, began.atMs);
      return { watch: seen, late: all, again: all.filter(({ fromMs }) => fromMs >= (observation?.atMs ?? 0)) };
    };
    const secondConfirmation = yield* confirmAgain(ctx, lateIn(watch).late, lateIn(watch).again);
    const evidence = [...(secondConfirmation === undefined ? [] : [secondConfirmation.question.key]), confirmation.key, look.key];
    return { ...lateIn(secondConfirmation === undefined ? watch : watchIn(secondConfirmation)), responses: yield* afterAll(), evidence };
  },
);
