import type { ProbeRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import type { Waiting } from '../interim.js';
import { chatOf, type Ledger, type Ledgers } from './ledger.js';
import { isOverdue } from './shortened-timeouts.js';

/** A read that has waited this long is clearly slow. A short pause of this process no longer changes that finding. */
const LONG_WAIT_MS = 500;

type Sent = readonly [request: ProbeRequest, sentMs: number];

/** This probe fetches the results of a background poll of Redis. It only sleeps, and waits for no response. */
const isRedisWatch = (request: ProbeRequest): boolean => request.kind === 'redis' && request.op.name === 'watched';

const sentTo = ({ visits }: Ledger): readonly Sent[] =>
  [...visits].flatMap(({ request, sentMs }): readonly Sent[] => (sentMs === undefined ? [] : [[request, sentMs]]));

export const inFlight = (ledgers: Ledgers): readonly Sent[] => ledgers.all.flatMap(sentTo);

export function safeToPauseAfterMs(ledgers: Ledgers, request: ProbeRequest): number {
  const chat = chatOf(request);
  // A stream is timed chunk by chunk, so a pause is never safe. Any other chat is timed only until its latency limit has passed.
  if (chat !== undefined) return (chat.stream ? undefined : chat.lateAfterMs) ?? Number.POSITIVE_INFINITY;
  const lastRead = ledgers.of(request).seen.findLast((seen) => chatOf(seen.request) === undefined && !isRedisWatch(seen.request));
  return isRedisWatch(request) || isSlow(lastRead?.waitedMs ?? 0, 'response') ? 0 : LONG_WAIT_MS;
}

/** True if this process may pause for a moment without distorting a measurement. */
export const isQuiet = (ledgers: Ledgers): boolean =>
  inFlight(ledgers).every(([request, sentMs]) => ledgers.clock.now() - sentMs >= safeToPauseAfterMs(ledgers, request));

export function waitingOf(sent: readonly Sent[], nowMs: number): Waiting | undefined {
  const waitedMs = sent.filter(([request]) => !isRedisWatch(request)).map(([, sentMs]) => nowMs - sentMs);
  if (waitedMs.length === 0) return undefined;
  return waitedMs.every((ms) => ms >= LONG_WAIT_MS) ? 'long' : 'flowing';
}

export const waitingFor = (ledgers: Ledgers, ms: number): readonly ProbeRequest[] =>
  inFlight(ledgers).flatMap(([request, sentMs]) => (ledgers.clock.now() - sentMs >= ms ? [request] : []));

export function overdueTargets(ledgers: Ledgers): readonly Ledger[] {
  const nowMs = ledgers.clock.now();
  const isLate = ([request, sentMs]: Sent): boolean => request.kind === 'http' && isOverdue(ledgers, request, nowMs - sentMs);
  return ledgers.all.filter((ledger) => ledger.visits.size > 0 && sentTo(ledger).some(isLate));
}

/** Returns the targets that are receiving requests in a fixed order (`inTurn`). Any other request would disturb that order. */
export const orderedTargets = (ledgers: Ledgers): readonly Ledger[] =>
  ledgers.all.filter((ledger) => sentTo(ledger).some(([request]) => request.kind === 'http' && request.inTurn === true));
