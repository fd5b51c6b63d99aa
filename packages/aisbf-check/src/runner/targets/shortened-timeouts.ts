import type { HttpRequest } from '../../model/probe-request.js';
import { countsAgainstTarget, type EndedRequest, gotResponse, hasTimedOut, isChat, isTimedOut, type Ledgers } from './ledger.js';
import { ALL_CHATS, ALL_READS, endpointOf } from './response-times.js';

// Shortens time-outs once a target has timed out. Otherwise one hanging node of 3 behind a balancer would cost the full time-out on every
// third request. `safeTimeoutMs` gives 10 times the slowest response so far, or undefined until 5 responses are known.
// A ledger is the run's log of its requests to one target. A request belongs to a built-in check, or it is a `step` of a user's spec.

type History = readonly EndedRequest[];

/**
 * The lower bounds of shortened time-outs. They keep a short pause of a node, the balancer or this machine from causing a time-out.
 * An endpoint is unknown if it has too few responses of its own, so that those of all reads must stand in.
 */
const MIN_TIMEOUT_MS = { usual: 2_000, unknownEndpoint: 5_000 } as const;
/** After this many time-outs a target is known to be unhealthy, so the lower bounds are halved. */
const MANY_TIMEOUTS = 4;
/** No read is overdue sooner. On a target that has timed out before, it is overdue as soon as this has passed. */
const EARLIEST_OVERDUE_MS = 250;

/**
 * Returns a shortened time-out for the headers, or undefined to keep the time-out from the cluster file.
 * @example `GET /health` has taken 5 ms five times. On a node that has timed out once, it now gets 2 s. After 4 time-outs it gets 1 s.
 */
export function shortenedTimeoutMs(ledgers: Ledgers, request: HttpRequest): number | undefined {
  // `countsAgainstTarget` leaves out what the run's own load, or a time-out that a spec has set, may have caused.
  const unanswered = ledgers.of(request).failedOrSlow.filter((ended) => !gotResponse(ended) && countsAgainstTarget(ended));
  if (isProtectedSpecStep(request, unanswered)) return undefined;
  if (request.chat !== undefined) return shortenedChatTimeoutMs(ledgers, request.chat.lateAfterMs, unanswered);
  // The time-out of a built-in chat says nothing about reads, because its provider may be the cause.
  const timeouts = unanswered.filter((ended) => isTimedOut(ended) && !isBuiltInChat(ended));
  return expectsTimeout(ledgers, timeouts) ? readTimeoutMs(ledgers, request, lowerBoundFactorAfter(timeouts)) : undefined;
}

/** If MySQL or Redis hangs, the nodes will hang too, even if none has timed out yet. */
const expectsTimeout = (ledgers: Ledgers, timeouts: History): boolean => isStoreHanging(ledgers) || timeouts.length > 0;

const lowerBoundFactorAfter = (timeouts: History): number => (timeouts.length >= MANY_TIMEOUTS ? 0.5 : 1);

/**
 * The step of a user's spec must not fail because the request of a built-in check timed out. So it keeps its time-out until a step has
 * failed on this target, and always if the spec sets a time-out itself.
 */
function isProtectedSpecStep({ step }: HttpRequest, unanswered: History): boolean {
  if (step === undefined) return false;
  const hasStepFailedHere = unanswered.some(({ request }) => request.step !== undefined);
  return step.timeoutMs !== undefined || !hasStepFailedHere;
}

const isBuiltInChat = (ended: EndedRequest): boolean => isChat(ended) && ended.request.step === undefined;

/**
 * Until a built-in chat has gone unanswered on the target, each chat gets at least its latency limit, to show whether chats hang or are
 * only slow. Until then, a chat without such a limit keeps its full time-out.
 * @example A read has timed out, and five chats took 300 ms each. With a limit of 5 s a chat gets 5 s, and with 1 s it gets 10 × 300 ms.
 */
function shortenedChatTimeoutMs(ledgers: Ledgers, latencyLimitMs: number | undefined, unanswered: History): number | undefined {
  const { responseTimes } = ledgers;
  const timeouts = unanswered.filter(isTimedOut);
  if (!expectsTimeout(ledgers, timeouts)) return undefined;
  if (unanswered.some(isBuiltInChat)) return responseTimes.safeTimeoutMs(ALL_CHATS, MIN_TIMEOUT_MS.usual * lowerBoundFactorAfter(timeouts));
  if (latencyLimitMs === undefined) return undefined;
  const minMs = Math.max(MIN_TIMEOUT_MS.usual, latencyLimitMs);
  const measuredMs = responseTimes.safeTimeoutMs(ALL_CHATS, minMs);
  if (measuredMs !== undefined) return measuredMs;
  // While a store hangs, the run may never see enough completed chats to measure.
  return isStoreHanging(ledgers) ? minMs : undefined;
}

/** Derives a time-out from the responses of the same endpoint, or else from those of all reads. A write keeps its full time-out. */
function readTimeoutMs({ responseTimes }: Ledgers, request: HttpRequest, lowerBoundFactor = 1): number | undefined {
  if (request.effect !== 'read') return undefined;
  return (
    responseTimes.safeTimeoutMs(endpointOf(request), MIN_TIMEOUT_MS.usual * lowerBoundFactor) ??
    responseTimes.safeTimeoutMs(ALL_READS, MIN_TIMEOUT_MS.unknownEndpoint * lowerBoundFactor)
  );
}

/** True if MySQL or Redis has timed out and has not responded since. A later response shows that it, or this machine, was only slow. */
export function isStoreHanging(ledgers: Ledgers): boolean {
  const isStoreTimeout = ({ failure }: EndedRequest): boolean => failure?.class === 'store-timeout';
  return ['sql', 'redis'].some((store) => {
    // Other failures, such as a refused connection, neither begin nor end a hang.
    const latest = ledgers.of(store).ended.findLast((ended) => gotResponse(ended) || isStoreTimeout(ended));
    return latest !== undefined && isStoreTimeout(latest);
  });
}

/**
 * Decides whether the scheduler stops waiting for a pending read, and goes on with other requests. The read itself is not aborted.
 * A chat or a write is never overdue.
 * @example `GET /health` has taken 5 ms five times. The next is overdue after 2 s, or after 250 ms if its node has timed out before.
 */
export function isOverdue(ledgers: Ledgers, request: HttpRequest, waitedMs: number): boolean {
  if (waitedMs < EARLIEST_OVERDUE_MS || request.chat !== undefined) return false;
  const timeoutMs = readTimeoutMs(ledgers, request);
  if (timeoutMs === undefined) return false;
  return waitedMs >= timeoutMs || hasTimedOut(ledgers.of(request));
}
