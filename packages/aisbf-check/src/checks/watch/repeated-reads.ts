import { groupBy, maxBy, medianBy, minBy, pick } from 'es-toolkit';
import { type Exchange, httpExchanges } from '../../contracts/exchange.js';
import { bodyBytes } from '../../contracts/http-response.js';
import type { CheckContext } from '../../engine/check.js';
import { type Judging, observeAll } from '../../engine/judging.js';
import { isEffectAllowed } from '../../engine/nodes.js';
import { factorsOf } from '../../engine/probes/http.js';
import { requestKey } from '../../model/key.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import { idleTimes, MIN_FAILURES_AFTER_IDLING } from '../../patterns/after-idling.js';
import type { Delay } from '../../patterns/delay-pattern.js';
import type { Distance } from '../../patterns/distance.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { lateWhileOthersFast, PAUSE_MS } from '../../patterns/pauses.js';
import { failuresIn, type Sample, sampleOf } from '../../patterns/sample.js';
import { isSlow, SLOW_THRESHOLDS_MS } from '../../patterns/slow-thresholds.js';
import { netLengthMs, overlapsOrJustPrecedes } from '../../patterns/time-spans.js';
import { requestKindOf } from './queued-requests.js';
import { confirmSuspect, MAX_CONFIRMATION_ROUNDS } from './window.js';

// A run sends its requests in bursts, so a failure or delay may depend on the time, the load or the kind of request. Repeating one read at
// a steady pace separates these causes.

const READ_INTERVAL_MS = 200;
/** The maximum number of repetitions of a read that failed. */
const FAILURE_ROUNDS = 30;
/** Repeating stops after this many rounds (about 4 s) without a slow response. */
const MAX_QUIET_ROUNDS = 18;
/** A read with a longer response is not repeated, because that would load the cluster. */
const MAX_BYTES = 64_000;
/** A read that takes this long to fail is not repeated either. */
const QUICK_FAILURE_MS = 2000;
/** The shortest gap between requests that counts as an idle period. */
const MIN_IDLE_MS = 500;
/** The longest pause that is made to reproduce an idle period. */
const MAX_IDLE_MS = 10_000;
/** A response of more than this size may hold up other requests. */
const LONG_RESPONSE_BYTES = 4 * MAX_BYTES;
/** A read is slow if it takes this many times as long as on other components. */
const SLOWDOWN_FACTOR = 2;

/** A read-only run is meant to be quick, so it repeats nothing. */
export const mayRepeatReads = (ctx: CheckContext): boolean => isEffectAllowed(ctx, 'spends') && ctx.cluster.limits.observeMs > 0;

/** Returns the maximum number of repeated reads for one component, including the reads to the components that it is compared with. */
export const maxRepeatedReads = (ctx: CheckContext, otherComponents: number): number =>
  mayRepeatReads(ctx) ? MAX_CONFIRMATION_ROUNDS * (1 + otherComponents) : 0;

/** Whether a request is a plain, small read: no special token, no cookies, no health check and no padded body. */
function isRepeatable({ request: { effect, bearer, jar, health, bodyBytes: paddedSize }, http }: Exchange): boolean {
  const hasOrdinaryToken = bearer.kind === 'none' || bearer.kind === 'identity';
  const isPlain = jar === undefined && health === undefined && paddedSize === undefined;
  if (effect !== 'read' || !hasOrdinaryToken || !isPlain) return false;
  return http === undefined || bodyBytes(http) <= MAX_BYTES;
}

function repeatedRead(request: HttpRequest, to: Destination, nth: string, pauseMs = READ_INTERVAL_MS): HttpRequest {
  const parts = { ...pick(request, ['bearer', 'method', 'path', 'body', 'fresh']), to };
  const metadata = { ...pick(request, ['needsCache']), factors: factorsOf(to, request.bearer), pauseMs };
  return { kind: 'http', key: requestKey({ ...parts, nth }), effect: 'read', isOptional: true, ...parts, ...metadata };
}

/**
 * Returns the pause before each repetition. If every failure followed an idle period, but the failures are too few to prove that pattern,
 * each pause is as long as such an idle period.
 */
function pausesFor(samples: readonly Sample[]): readonly number[] {
  const idleMsBeforeFailures = idleTimes(samples).filter((_, index) => samples[index]?.failed);
  const missingFailures = MIN_FAILURES_AFTER_IDLING - idleMsBeforeFailures.length;
  const mayFailAfterIdling = missingFailures > 0 && Math.min(...idleMsBeforeFailures) >= MIN_IDLE_MS;
  if (mayFailAfterIdling) return Array.from({ length: missingFailures }, () => Math.min(MAX_IDLE_MS, ...idleMsBeforeFailures));
  return Array.from({ length: FAILURE_ROUNDS }, () => READ_INTERVAL_MS);
}

/**
 * Repeats a read to a component that failed intermittently, so that the stored run shows the pattern of the failures. Only a kind of read
 * that has returned 200 is repeated, because brute-force protection counts rejections.
 * @param samples the requests to this component
 * @param runExchanges all requests of the run, with their responses
 */
export function* repeatFailedRead(
  ctx: CheckContext,
  to: Destination,
  samples: readonly Sample[],
  runExchanges: readonly Exchange[],
): Judging<void> {
  const failures = failuresIn(samples).flatMap(({ exchange }) => exchange ?? []);
  if (!mayRepeatReads(ctx) || failures.length === 0) return;
  const areSafeToRepeat = failures.every(({ http, tookMs }) => (http === undefined ? tookMs < QUICK_FAILURE_MS : http.status !== 429));
  if (!areSafeToRepeat) return;
  const isPatternSettled = ['always', 'by-size', 'after-idling'].includes(failurePatternOf(samples)?.pattern ?? '');
  if (isPatternSettled) return;
  const successfulKinds = new Set(runExchanges.filter(({ http }) => http?.status === 200).map(requestKindOf));
  const reads = samples
    .flatMap(({ exchange }) => exchange ?? [])
    .filter((exchange) => isRepeatable(exchange) && successfulKinds.has(requestKindOf(exchange)));
  const failedReads = reads.filter((one) => failures.includes(one));
  const read = minBy(failedReads.length > 0 ? failedReads : reads, ({ request }) => request.path.length);
  if (read === undefined) return;
  for (const [round, pauseMs] of pausesFor(samples).entries()) {
    const [sent] = httpExchanges(yield* observeAll([repeatedRead({ ...read.request, fresh: true }, to, `failed-${round}`, pauseMs)]));
    if (sent === undefined || sent.tookMs >= QUICK_FAILURE_MS) return;
  }
}

/** Whether the status is one that a healthy node returns to an authorized caller. */
const isAccepted = ({ http }: Exchange): boolean => [200, 400, 422].includes(http?.status ?? 0);

/** Removes the exchanges that may have been queued behind a long response of this run. */
export function notBehindLongResponses(exchanges: readonly Exchange[], exchangesElsewhere: readonly Exchange[]): readonly Exchange[] {
  const long = [...exchanges, ...exchangesElsewhere].filter(({ http }) => http !== undefined && bodyBytes(http) > LONG_RESPONSE_BYTES);
  return exchanges.filter((one) => !long.some((other) => overlapsOrJustPrecedes(one, other)));
}

/** Finds a successful read that needs Redis. Like a chat it depends on Redis, but it costs no completion. */
export const cacheReadIn = (exchanges: readonly Exchange[]): Exchange | undefined =>
  exchanges.find((one) => one.request.needsCache === true && one.http?.status === 200 && isRepeatable(one));

/** Finds the read that is most worth repeating. Compared with the same read on other components, it was usually slow, or once very slow. */
export function slowReadToRepeat(exchanges: readonly Exchange[], exchangesElsewhere: readonly Exchange[]): Exchange | undefined {
  const reads = notBehindLongResponses(exchanges, exchangesElsewhere).filter((one) => isAccepted(one) && isRepeatable(one));
  if (reads.every((read) => !isSlow(netLengthMs(read), 'response'))) return undefined;
  const elsewhereByKind = groupBy(exchangesElsewhere, requestKindOf);
  // Returns how much longer a read took than on the other components, or 0 if it was not clearly slower.
  const excessMs = (exchange: Exchange): number => {
    const sameKind = elsewhereByKind[requestKindOf(exchange)] ?? [];
    const concurrent = sameKind.filter((other) => overlapsOrJustPrecedes(exchange, other));
    const usualMs = medianBy(concurrent.length > 0 ? concurrent : sameKind, netLengthMs);
    const ms = netLengthMs(exchange);
    return isSlow(ms, 'response', usualMs, SLOWDOWN_FACTOR) ? ms - usualMs : 0;
  };
  const groupsByKindAndNode = Object.values(groupBy(reads, (read) => `${requestKindOf(read)} ${read.http?.servedBy?.raw}`));
  const usuallySlow = groupsByKindAndNode.filter((group) => isSlow(medianBy(group, excessMs), 'response')).flat();
  const verySlow = reads.filter((read) => excessMs(read) >= PAUSE_MS);
  // A single moderately slow read may be chance.
  const candidates = usuallySlow.length > 1 ? [...usuallySlow, ...verySlow] : verySlow;
  const byMethod = Object.values(groupBy(candidates, ({ request }) => request.method));
  const largestGroup = maxBy(byMethod, ({ length }) => length) ?? [];
  const successful = largestGroup.filter(({ http }) => http?.status === 200);
  return maxBy(successful, excessMs) ?? maxBy(largestGroup, excessMs);
}

/**
 * Repeats a slow read until a delay is proven or the read has been fast for a while. Each round also sends the read to the other components.
 * @param detectDelay receives this component's responses and, for each round, the slowest response of the other components
 */
export function* repeatSlowRead<T extends Delay>(
  ctx: CheckContext,
  { request }: Exchange,
  otherComponents: readonly Destination[],
  distance: Distance,
  detectDelay: (own: readonly Sample[], controls: readonly Exchange[]) => T | undefined,
): Judging<T | undefined> {
  const samples: Sample[] = [];
  const slowestOfOthers: Exchange[] = [];
  if (!mayRepeatReads(ctx)) return undefined;
  return yield* confirmSuspect<T>(MAX_QUIET_ROUNDS, function* (round) {
    const nth = `late-${request.factors.node ?? request.to.kind}-${round}`;
    const reads = [request.to, ...otherComponents].map((to) => repeatedRead(request, to, nth));
    const sent = distance.mark(httpExchanges(yield* observeAll(reads)));
    const [suspect, slowest] = [sent[0], maxBy(sent.slice(1), netLengthMs)];
    const wereAllAccepted = sent.length > otherComponents.length && sent.every(isAccepted);
    if (suspect === undefined || slowest === undefined || !wereAllAccepted) return 'give-up';
    const hasFailed = false;
    samples.push(sampleOf(suspect, hasFailed));
    slowestOfOthers.push(slowest);
    const delay = detectDelay(samples, slowestOfOthers);
    if (delay !== undefined) return { proof: delay };
    const isOnlySuspectLate = lateWhileOthersFast([suspect], [slowest], SLOW_THRESHOLDS_MS.response).length > 0;
    if (isOnlySuspectLate) return 'late';
    const areOthersLateToo = Math.min(netLengthMs(suspect), netLengthMs(slowest)) >= 2 * PAUSE_MS;
    // Brute-force protection counts rejections.
    return suspect.http?.status !== 200 || areOthersLateToo ? 'give-up' : 'on-time';
  });
}
