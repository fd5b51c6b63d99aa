import type { ProbeRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import type { Waiting } from '../interim.js';
import { chatOf, isChat, type Ledger, type Ledgers } from './ledger.js';
import { isOverdue } from './shortened-timeouts.js';

// Queries about the requests that have been sent and have no response yet. A ledger is the run's log of its requests to one target.

/** A read that has waited this long is clearly slow, so a short pause of this process no longer changes its result. */
const LONG_WAIT_MS = 500;

type InFlightRequest = readonly [request: ProbeRequest, sentMs: number];

/** The operation `watched` sleeps while this tool polls Redis in the background, and then reports. So its duration says nothing. */
const awaitsRedisPoll = (request: ProbeRequest): boolean => request.kind === 'redis' && request.op.name === 'watched';

function inFlightTo({ active }: Ledger): readonly InFlightRequest[] {
  return [...active].flatMap(({ request, sentMs }): readonly InFlightRequest[] => (sentMs === undefined ? [] : [[request, sentMs]]));
}

export const inFlight = (ledgers: Ledgers): readonly InFlightRequest[] => ledgers.all.flatMap(inFlightTo);

export function inFlightForAtLeast(ledgers: Ledgers, ms: number): readonly ProbeRequest[] {
  const oldEnough = inFlight(ledgers).filter(([, sentMs]) => ledgers.clock.now() - sentMs >= ms);
  return oldEnough.map(([request]) => request);
}

/**
 * Decides whether this process may block its event loop for a moment, to diagnose the results so far. Such a pause adds to the measured
 * duration of each request in flight, so it must not be able to turn a quick response into a slow one.
 * @example The only request in flight is a read of a quick node. The result is false after 499 ms, and true after 500 ms.
 */
export const isSafeToPause = (ledgers: Ledgers): boolean =>
  inFlight(ledgers).every(([request, sentMs]) => ledgers.clock.now() - sentMs >= safeToPauseAfterMs(ledgers, request));

/**
 * Returns how long a request must have waited before a pause can no longer change how it is judged.
 * @example A chat with a latency limit of 3 s: 3000. A read of a node whose last read took 300 ms, which is slow already: 0.
 */
export function safeToPauseAfterMs(ledgers: Ledgers, request: ProbeRequest): number {
  const chat = chatOf(request);
  // A stream is timed chunk by chunk, so a pause is never safe.
  if (chat?.stream) return Number.POSITIVE_INFINITY;
  // Any other chat is late anyway once its latency limit has passed. Without a limit, its whole duration matters.
  if (chat !== undefined) return chat.lateAfterMs ?? Number.POSITIVE_INFINITY;
  if (awaitsRedisPoll(request)) return 0;
  const lastRead = ledgers.of(request).ended.findLast((ended) => !isChat(ended) && !awaitsRedisPoll(ended.request));
  const isTargetAlreadySlow = isSlow(lastRead?.waitedMs ?? 0, 'response');
  return isTargetAlreadySlow ? 0 : LONG_WAIT_MS;
}

/**
 * Tells whether the run only waits for slow requests (`long`) or still makes progress (`flowing`). It is undefined if nothing is awaited.
 * @example Two requests have waited 600 ms and 900 ms: `long`. With a third that has waited 20 ms: `flowing`.
 */
export function waitingStateOf(requests: readonly InFlightRequest[], nowMs: number): Waiting | undefined {
  const awaited = requests.filter(([request]) => !awaitsRedisPoll(request));
  if (awaited.length === 0) return undefined;
  const haveAllWaitedLong = awaited.every(([, sentMs]) => nowMs - sentMs >= LONG_WAIT_MS);
  return haveAllWaitedLong ? 'long' : 'flowing';
}

/** Returns the targets at which a read seems to hang. The scheduler sends them nothing new, and goes on with the other targets. */
export function overdueTargets(ledgers: Ledgers): readonly Ledger[] {
  const nowMs = ledgers.clock.now();
  const seemsToHang = ([request, sentMs]: InFlightRequest): boolean =>
    request.kind === 'http' && isOverdue(ledgers, request, nowMs - sentMs);
  return ledgers.all.filter((ledger) => ledger.active.size > 0 && inFlightTo(ledger).some(seemsToHang));
}

/** Returns the targets that are receiving requests strictly one after the other (`inTurn`). Any other request would disturb that order. */
export function orderedTargets(ledgers: Ledgers): readonly Ledger[] {
  const isOrdered = ([request]: InFlightRequest): boolean => request.kind === 'http' && request.inTurn === true;
  return ledgers.all.filter((ledger) => inFlightTo(ledger).some(isOrdered));
}
