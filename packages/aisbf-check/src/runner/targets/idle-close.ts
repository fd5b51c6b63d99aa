import { wasConnectionDropped } from '../../model/lost-connection.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { SLOW_CHAT_MS } from '../../patterns/standstills.js';
import { gotResponse, type Ledgers } from './ledger.js';

/**
 * Decides whether a dropped connection may be a harmless keep-alive race. A node may close an idle connection just as the balancer reuses
 * it. HAProxy then closes the client's connection, and expects the client to repeat the request.
 * @example After 20 responses, the balancer closes a reused connection 3 ms after a request was sent on it: true. The second time: false.
 */
export function mayBeIdleClose(ledgers: Ledgers, request: HttpRequest, outcome: Outcome, sentMs: number): boolean {
  const usesNewConnection = request.fresh === true;
  const mayReuseBalancerConnection = request.to.kind === 'balancer' && !usesNewConnection;
  if (!mayReuseBalancerConnection || !wasConnectionDropped(outcome)) return false;
  // The race ends a request within a second (`SLOW_CHAT_MS`), and before any part of the response.
  const hadResponseBegun = outcome.kind === 'unanswered' && outcome.partial !== undefined;
  const waitedMs = ledgers.clock.now() - sentMs;
  if (hadResponseBegun || waitedMs > SLOW_CHAT_MS) return false;
  // The race is rare in a healthy cluster, so it explains only the first failure of a balancer that has responded before.
  // The ledger is the run's log of its earlier requests to the balancer.
  const { ended, failedOrSlow } = ledgers.of(request);
  const isFirstFailure = failedOrSlow.every(gotResponse);
  return ended.length > 0 && isFirstFailure;
}
