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
import { spanLengthMs } from '../../../patterns/time-spans.js';
import { mayRepeatReads } from '../repeated-reads.js';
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
  const hasLongPause = slowReplies.some((reply) => spanLengthMs(reply) >= PAUSE_MS);
  const failedKinds = looks.filter(([_sentMs, _tookMs, _kind, failed]) => failed).map(([_sentMs, _tookMs, kind]) => kind);
  // Failed writes are not intermittent if Redis refuses all of them.
  const hasIntermittentFailure = failedKinds.some((kind) => kind !== 'writes' || !refusesAllWrites);
  return hasLongPause || hasIntermittentFailure;
}

function* wasSuspectInWindow(ctx: CheckContext, startMs: number): Judging<boolean> {
  if (!mayRepeatReads(ctx)) return false;
  const { outcome } = yield* observe({ ...redisRequest({ name: 'watched', afterMs: 0 }, 'after the window'), isOptional: true });
  const watch = outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.watch : undefined;
  return watch !== undefined && needsConfirmation(ctx, watch, lateReplies(watch, startMs));
}

/** Runs a second confirmation period if the first had a long pause but no proof. Pauses that are seconds apart are too few in one period. */
function* confirmAgain(
  ctx: CheckContext,
  slowReplies: readonly SlowReply[],
  slowDuringConfirmation: readonly SlowReply[],
): Judging<Observation | undefined> {
  const hasLongPause = slowDuringConfirmation.some((reply) => spanLengthMs(reply) >= PAUSE_MS);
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
export function* watchedSoFar(ctx: CheckContext): Judging<Pick<WatchSummary, 'watch' | 'evidence'> | undefined> {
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

/** Watches Redis until the run ends, and for up to 2 confirmation periods if it seemed slow. All test cases share the result. */
export const watchRedis = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<WatchSummary> {
    const { start, reportRequest, firstReport } = yield* watchUntilRunEnds(ctx);
    const firstSlowReplies = lateReplies(firstReport, start.atMs);
    if (firstSlowReplies.length < MIN_SLOW_REPLIES_TO_CONFIRM && !needsConfirmation(ctx, firstReport, firstSlowReplies)) {
      const responses = yield* afterAll();
      if (!(yield* wasSuspectInWindow(ctx, start.atMs)))
        return {
          watch: firstReport,
          slowReplies: firstSlowReplies,
          slowDuringConfirmation: undefined,
          responses,
          evidence: [reportRequest.key],
        };
    }
    const confirmation = redisRequest({ name: 'watched', afterMs: CONFIRMATION_MS }, 'again', ORIGINAL_CONFIRMATION);
    const [observation] = yield* observeAll([confirmation, ...controlRequests(ctx)]);
    const watch = observation === undefined ? firstReport : reportIn(observation);
    // After a failed poll, a command without a key shows whether Redis has stopped or only fails reads or writes.
    const [_sentMs, _tookMs, _kind, lastPollFailed] = watch.looks?.at(-1) ?? [];
    if (lastPollFailed) yield* observe({ ...redisRequest({ name: 'time' }, 'at the end'), isOptional: true });
    const confirmationStartMs = observation?.atMs ?? 0;
    const summarize = (report: StoreWatch) => {
      const slowReplies = lateReplies(report, start.atMs);
      return { watch: report, slowReplies, slowDuringConfirmation: slowReplies.filter(({ fromMs }) => fromMs >= confirmationStartMs) };
    };
    const summary = summarize(watch);
    const secondConfirmation = yield* confirmAgain(ctx, summary.slowReplies, summary.slowDuringConfirmation);
    const evidence = [confirmation.key, reportRequest.key];
    if (secondConfirmation === undefined) return { ...summary, responses: yield* afterAll(), evidence };
    const finalSummary = summarize(reportIn(secondConfirmation));
    return { ...finalSummary, responses: yield* afterAll(), evidence: [secondConfirmation.question.key, ...evidence] };
  },
);
