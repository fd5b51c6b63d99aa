import type { ChatHarm, HttpRequest } from '../../model/probe-request.js';
import { countsAgainstTarget, type EndedRequest, gotResponse, hasTimedOut, isChat, isTimedOut, type Ledgers } from './ledger.js';
import { ALL_CHATS, ALL_READS, endpointOf } from './response-times.js';

// Shortens time-outs once a target has timed out. Otherwise one hanging node of 3 behind a balancer would cost the full time-out on every
// third request. `safeTimeoutMs` gives 10 times the slowest response so far, or undefined until 5 responses are known.
// A ledger is the run's log of its requests to one target. A request belongs to a built-in check, or it is a `step` of a user's spec.

/**
 * The lower bounds of shortened time-outs. They keep a short pause of a node, the balancer or this machine from causing a time-out.
 * An endpoint is unknown if it has too few responses of its own, so that those of all reads must stand in.
 */
const MIN_TIMEOUT_MS = { usual: 2_000, unknownEndpoint: 5_000 } as const;
/** After this many time-outs a target is known to be unhealthy, so the lower bounds are halved. */
const MANY_TIMEOUTS = 4;
/** Other requests wait only this long for a read of a target that has timed out before. */
const MIN_OVERDUE_MS = 250;

/**
 * Returns a shortened time-out for the headers, or undefined to keep the time-out from the cluster file.
 * @example `GET /health` has taken 5 ms five times. On a node that has timed out once, it now gets 2 s. After 4 time-outs it gets 1 s.
 */
export function shortenedTimeoutMs(ledgers: Ledgers, request: HttpRequest): number | undefined {
  const failures = ledgers.of(request).failedOrSlow.filter((ended) => !gotResponse(ended) && countsAgainstTarget(ended));
  if (isProtectedSpecStep(request, failures)) return undefined;
  const timeouts = countRelevantTimeouts(request, failures);
  // If MySQL or Redis hangs, the nodes will hang too. So time-outs are shortened even before a node has timed out.
  const hasHangingStore = isStoreHanging(ledgers);
  if (timeouts === 0 && !hasHangingStore) return undefined;
  const lowerBoundFactor = timeouts >= MANY_TIMEOUTS ? 0.5 : 1;
  if (request.chat === undefined) return readTimeoutMs(ledgers, request, lowerBoundFactor);
  const hasBuiltInChatFailed = failures.some(isBuiltInChat);
  if (hasBuiltInChatFailed) return ledgers.responseTimes.safeTimeoutMs(ALL_CHATS, MIN_TIMEOUT_MS.usual * lowerBoundFactor);
  return timeoutBeforeAnyChatFailedMs(ledgers, request.chat, hasHangingStore);
}

/**
 * The step of a user's spec must not fail because the request of a built-in check timed out. So it keeps its time-out until a step has
 * failed on this target, and always if the spec sets a time-out itself.
 */
function isProtectedSpecStep({ step }: HttpRequest, failures: readonly EndedRequest[]): boolean {
  if (step === undefined) return false;
  const hasStepFailedHere = failures.some(({ request }) => request.step !== undefined);
  return step.timeoutMs !== undefined || !hasStepFailedHere;
}

/** For a chat, all time-outs count. For a read, those of built-in chats do not, because their provider may be the cause. */
function countRelevantTimeouts(request: HttpRequest, failures: readonly EndedRequest[]): number {
  const timeouts = failures.filter(isTimedOut);
  if (request.chat !== undefined) return timeouts.length;
  return timeouts.filter((ended) => !isBuiltInChat(ended)).length;
}

const isBuiltInChat = (ended: EndedRequest): boolean => isChat(ended) && ended.request.step === undefined;

/**
 * Until a chat has failed on the target, each gets at least its latency limit (`lateAfterMs`), to show whether chats hang or are only slow.
 * A chat without such a limit keeps its full time-out.
 * @example Five chats took 300 ms each. A chat with a limit of 5 s gets 5 s, and one with a limit of 1 s gets 10 × 300 ms = 3 s.
 */
function timeoutBeforeAnyChatFailedMs({ responseTimes }: Ledgers, { lateAfterMs }: ChatHarm, hasHangingStore: boolean): number | undefined {
  if (lateAfterMs === undefined) return undefined;
  const minMs = Math.max(MIN_TIMEOUT_MS.usual, lateAfterMs);
  const measuredMs = responseTimes.safeTimeoutMs(ALL_CHATS, minMs);
  if (measuredMs !== undefined) return measuredMs;
  // While a store hangs, the run may never see enough completed chats to measure.
  return hasHangingStore ? minMs : undefined;
}

/** Derives a time-out from the responses of the same endpoint, or else from those of all reads. A write keeps its full time-out. */
function readTimeoutMs({ responseTimes }: Ledgers, request: HttpRequest, lowerBoundFactor = 1): number | undefined {
  if (request.effect !== 'read') return undefined;
  return (
    responseTimes.safeTimeoutMs(endpointOf(request), MIN_TIMEOUT_MS.usual * lowerBoundFactor) ??
    responseTimes.safeTimeoutMs(ALL_READS, MIN_TIMEOUT_MS.unknownEndpoint * lowerBoundFactor)
  );
}

/**
 * True if MySQL or Redis has timed out and has not responded since. A later response shows that the store or this machine was only slow.
 */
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
  if (waitedMs < MIN_OVERDUE_MS || request.chat !== undefined) return false;
  const timeoutMs = readTimeoutMs(ledgers, request);
  if (timeoutMs === undefined) return false;
  return waitedMs >= timeoutMs || hasTimedOut(ledgers.of(request));
}
