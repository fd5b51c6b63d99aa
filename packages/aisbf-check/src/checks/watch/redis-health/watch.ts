import { pick } from 'es-toolkit';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, end, type Judging, observe, observeAll, type Responses } from '../../../engine/judging.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { redisRequest } from '../../../engine/probes/redis.js';
import { needMissing } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Observation, StoreWatch } from '../../../model/observation.js';
import type { HttpRequest, RedisRequest } from '../../../model/probe-request.js';
import { PAUSE_MS } from '../../../patterns/pauses.js';
import { netLengthMs } from '../../../patterns/time-spans.js';
import { mayRepeatReads } from '../repeated-reads.js';
import { redisDistanceMs } from './distance.js';
import { isProvenLate, lateReplies, type SlowReply } from './late.js';

/** Redis is watched for at least this long, even in a short run. */
const MIN_WATCH_MS = 500;
/** After slow replies, Redis and the nodes are polled side by side for this long, while nothing else is in flight. */
const CONFIRMATION_MS = 7_000;
/** The confirmation as earlier versions requested it. The probe's key is still derived from it, so that stored records match. */
const ORIGINAL_CONFIRMATION = { name: 'watched', afterMs: 4_000 } as const;
const CONTROL_INTERVAL_MS = 200;
/** A single slow reply may be chance. */
const MIN_SLOW_REPLIES_TO_CONFIRM = 2;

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
  readonly slowReplies: readonly SlowReply[];
  /** The slow replies of the confirmation period. Undefined if no confirmation was needed. */
  readonly slowDuringConfirmation: readonly SlowReply[] | undefined;
  readonly responses: Responses;
  readonly evidence: readonly string[];
}

/** The root page needs neither Redis nor MySQL, so it shows whether this machine or its network is slow instead. */
function controlRequests(ctx: CheckContext, firstNumber = 0): readonly HttpRequest[] {
  const nodes = probedNodes(ctx.cluster);
  const { path } = ctx.contract.endpoints.root;
  return Array.from({ length: CONTROLS }, (_, nth) => {
    const to = toNode(nodes[nth % nodes.length]?.id ?? '');
    return {
      ...getRequest(ctx, { to, bearer: asNobody, path, nth: `beside-redis-${firstNumber + nth}`, pauseMs: nth * CONTROL_INTERVAL_MS }),
      isOptional: true,
    };
  });
}

/** Ends the test case if the response has no report. */
function reportIn({ outcome, question }: Observation): StoreWatch {
  const noResponse = withoutResponse(question, outcome);
  if (noResponse !== undefined) end(noResponse);
  const watch = outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.watch : undefined;
  return watch ?? end(needMissing('a watch', 'Redis was not watched in this run'));
}

/** Whether a long pause or intermittent failures call for a confirmation period. A read-only run, which may not repeat reads, never has one for these. */
function needsConfirmation(ctx: CheckContext, { looks = [], writes }: StoreWatch, slowReplies: readonly SlowReply[]): boolean {
  if (!mayRepeatReads(ctx) || looks.length === 0) return false;
  const refusesAllWrites = writes.refused > 0 && writes.refused === writes.tried;
  const hasLongPause = slowReplies.some((reply) => netLengthMs(reply) >= PAUSE_MS);
  const failedKinds = looks.filter(([_sentMs, _tookMs, _kind, failed]) => failed).map(([_sentMs, _tookMs, kind]) => kind);
  // Failed writes are not intermittent if Redis refuses all of them.
  const hasIntermittentFailure = failedKinds.some((kind) => kind !== 'writes' || !refusesAllWrites);
  return hasLongPause || hasIntermittentFailure;
}

type Report = Pick<WatchSummary, 'watch' | 'evidence'>;

/** Returns undefined if the run has no observation period. Call it after `afterAll`, which waits for the end of that period. */
function* reportAfterWindow(ctx: CheckContext): Judging<Report | undefined> {
  if (!mayRepeatReads(ctx)) return undefined;
  const { question, outcome } = yield* observe({ ...redisRequest({ name: 'watched', afterMs: 0 }, 'after the window'), isOptional: true });
  const watch = outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.watch : undefined;
  return watch && { watch, evidence: [question.key] };
}

/** Runs a second confirmation period if the first had a long pause but no proof. Pauses that are seconds apart are too few in one period. */
function* confirmAgain(
  ctx: CheckContext,
  slowReplies: readonly SlowReply[],
  slowDuringConfirmation: readonly SlowReply[],
): Judging<Observation | undefined> {
  const hasLongPause = slowDuringConfirmation.some((reply) => netLengthMs(reply) >= PAUSE_MS);
  if (!mayRepeatReads(ctx) || !hasLongPause) return undefined;
  const responses = yield* afterAll();
  if (isProvenLate(slowReplies, slowDuringConfirmation, responses)) return undefined;
  const request: RedisRequest = { ...redisRequest({ name: 'watched', afterMs: CONFIRMATION_MS }, 'a third time'), isOptional: true };
  const [observation] = yield* observeAll([request, ...controlRequests(ctx, CONTROLS)]);
  return observation?.outcome.kind === 'answered' ? observation : undefined;
}

/** Ends the test case if Redis does not respond. */
function* beginWatch(ctx: CheckContext): Judging<Observation> {
  const startRequest = watchRequest();
  const start = yield* observe(startRequest);
  const noResponse = withoutResponse(startRequest, start.outcome);
  if (noResponse !== undefined) end(noResponse);
  if (isEffectAllowed(ctx, 'mutates')) yield* observe(canaryRequest(ctx));
  return start;
}

/** Returns what the watch has seen before the run's chats. Returns undefined unless the run may write canary keys and repeat reads. */
export function* watchedSoFar(ctx: CheckContext): Judging<Report | undefined> {
  if (!mayRepeatReads(ctx) || !isEffectAllowed(ctx, 'mutates')) return undefined;
  yield* beginWatch(ctx);
  const request: RedisRequest = { ...redisRequest({ name: 'watched', afterMs: 0 }, 'so far'), isOptional: true };
  const observation = yield* observe(request);
  return observation.outcome.kind === 'answered' ? { watch: reportIn(observation), evidence: [request.key] } : undefined;
}

/** Ends the test case if Redis does not respond. */
export function* watchUntilRunEnds(
  ctx: CheckContext,
): Judging<{ start: Observation; reportRequest: RedisRequest; firstReport: StoreWatch; responses: Responses }> {
  const start = yield* beginWatch(ctx);
  const responses = yield* afterAll();
  const reportRequest = redisRequest({ name: 'watched', afterMs: MIN_WATCH_MS });
  return { start, reportRequest, responses, firstReport: reportIn(yield* observe(reportRequest)) };
}

function hasLastPollFailed({ looks }: StoreWatch): boolean {
  const [_sentMs, _tookMs, _kind, failed = false] = looks?.at(-1) ?? [];
  return failed;
}

/**
 * Watches for up to 2 confirmation periods.
 * @param isOptional true if the records of earlier versions lack this confirmation
 */
function* confirm(ctx: CheckContext, startMs: number, unconfirmed: WatchSummary, isOptional: boolean): Judging<WatchSummary> {
  const request = redisRequest({ name: 'watched', afterMs: CONFIRMATION_MS }, 'again', ORIGINAL_CONFIRMATION);
  const [observation, ...controls] = yield* observeAll([isOptional ? { ...request, isOptional } : request, ...controlRequests(ctx)]);
  if (observation === undefined || (isOptional && observation.outcome.kind === 'withheld')) return unconfirmed;
  const watch = reportIn(observation);
  // After a failed poll, a command without a key shows whether Redis has stopped or only fails reads or writes.
  if (hasLastPollFailed(watch)) yield* observe({ ...redisRequest({ name: 'time' }, 'at the end'), isOptional: true });
  // The controls may be the first requests that show the distance to the nodes.
  const sent = [...unconfirmed.responses.all(), ...controls];
  const summarize = (report: StoreWatch) => {
    const slowReplies = lateReplies(report, startMs, redisDistanceMs(ctx, report, sent));
    return { watch: report, slowReplies, slowDuringConfirmation: slowReplies.filter(({ fromMs }) => fromMs >= observation.atMs) };
  };
  const summary = summarize(watch);
  const second = yield* confirmAgain(ctx, summary.slowReplies, summary.slowDuringConfirmation);
  const evidence = [request.key, ...unconfirmed.evidence];
  if (second === undefined) return { ...summary, responses: yield* afterAll(), evidence };
  return { ...summarize(reportIn(second)), responses: yield* afterAll(), evidence: [second.question.key, ...evidence] };
}

/** A confirmation can end before the observation period. It has decided on the latency, but keys and writes may fail after it. */
function* withRestOfWindow(ctx: CheckContext, confirmed: WatchSummary): Judging<WatchSummary> {
  const last = hasLastPollFailed(confirmed.watch) ? undefined : yield* reportAfterWindow(ctx);
  if (last === undefined || last.watch.forMs <= confirmed.watch.forMs) return confirmed;
  const watch = { ...confirmed.watch, ...pick(last.watch, ['canaries', 'writes', 'lost', 'denied', 'said']) };
  return { ...confirmed, watch, evidence: [...confirmed.evidence, ...last.evidence] };
}

/** Watches Redis until the observation period ends, and for longer if it seemed slow. All test cases share the result. */
export const watchRedis = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<WatchSummary> {
    const { start, reportRequest, firstReport, responses: ofLoad } = yield* watchUntilRunEnds(ctx);
    const summarize = ({ watch, evidence }: Report, responses: Responses): WatchSummary => {
      const slowReplies = lateReplies(watch, start.atMs, redisDistanceMs(ctx, watch, responses.all()));
      return { watch, slowReplies, slowDuringConfirmation: undefined, responses, evidence };
    };
    const hasPausedOrFailed = ({ watch, slowReplies }: WatchSummary): boolean => needsConfirmation(ctx, watch, slowReplies);
    const isSuspect = (summary: WatchSummary): boolean =>
      summary.slowReplies.length >= MIN_SLOW_REPLIES_TO_CONFIRM || hasPausedOrFailed(summary);

    const first = summarize({ watch: firstReport, evidence: [reportRequest.key] }, ofLoad);
    if (isSuspect(first)) return yield* withRestOfWindow(ctx, yield* confirm(ctx, start.atMs, first, false));
    const responses = yield* afterAll();
    const whole = summarize((yield* reportAfterWindow(ctx)) ?? first, responses);
    return isSuspect(whole) ? yield* confirm(ctx, start.atMs, whole, !hasPausedOrFailed(whole)) : whole;
  },
);
