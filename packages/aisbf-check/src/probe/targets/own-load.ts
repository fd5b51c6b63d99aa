import { wasGivenUp } from '../../contracts/given-up.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isExpensive, SLOW_CHAT_MS } from '../../patterns/standstills.js';
import { mayShareProvider } from '../scheduler/node-turns.js';
import type { Ledgers, Seen, Visit } from './ledger.js';

/**
 * Returns true if other requests of this run may have made a request fail, so that nobody else is accused of it.
 * Call it as soon as the request has ended.
 */
export function hasFailedUnderOwnLoad(ledgers: Ledgers, visit: Visit<HttpRequest>, outcome: Outcome, sentMs: number): boolean {
  const { request } = visit;
  // A node that was blocked closes a kept-alive connection as idle, although a request is waiting on it.
  const wasClosed = outcome.kind === 'unanswered' && ['closed', 'reset'].includes(outcome.class) && request.fresh !== true;
  if (!wasClosed && !wasGivenUp(request, outcome)) return false;
  const nowMs = ledgers.clock.now();
  const minOverlapMs = wasClosed || nowMs - sentMs >= 2 * SLOW_CHAT_MS ? SLOW_CHAT_MS : -1;
  // The time-out of a chat starts again when the chat ahead has ended.
  const sinceMs = request.chat !== undefined && outcome.kind === 'unanswered' && !wasClosed ? (sentMs + nowMs) / 2 : sentMs;
  const shared = ledgers.sharing(request);
  const ended = shared.flatMap(({ unusual }) => unusual);
  const inFlight = shared.flatMap(({ visits }) => [...visits]).filter((other) => other !== visit);
  const delayedIt = (other: Visit & Partial<Pick<Seen, 'endMs' | 'failure' | 'status'>>): boolean => {
    const { sentMs: fromMs = nowMs + 1, endMs, failure, status } = other;
    const wasServed = endMs !== undefined && failure === undefined && status !== 502 && status !== 504;
    // Cheap requests that hang together do not explain each other, and the first of several chats has waited for none.
    const mayBeAhead = wasServed || wasClosed || (isExpensive(other.request) && (request.chat === undefined || fromMs < sentMs));
    return mayBeAhead && (endMs ?? nowMs) - Math.max(fromMs, sinceMs) > minOverlapMs;
  };
  const ledger = ledgers.of(request);
  const wasCrowded = [...inFlight, ...ended].some(delayedIt);
  if (!wasCrowded && !wasClosed) ledger.hasFailedAlone = true;
  return wasCrowded && (wasClosed || ledger.hasFailedAlone !== true);
}

/** True if a late chat may have waited at its model for a chat of this run that was in time. A model may serve one call at a time. */
export function hasWaitedAtModel(ledgers: Ledgers, request: HttpRequest, sentMs: number): boolean {
  const wasAhead = ({ request: other, endMs, failure, isLate, isDoubted }: Seen): boolean =>
    failure === undefined &&
    (!isLate || isDoubted) &&
    endMs > sentMs + SLOW_CHAT_MS &&
    other.kind === 'http' &&
    mayShareProvider(other, request);
  return ledgers.all.some(({ unusual }) => unusual.some(wasAhead));
}
