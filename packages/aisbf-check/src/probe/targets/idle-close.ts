import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { SLOW_CHAT_MS } from '../../patterns/standstills.js';
import type { Ledgers } from './ledger.js';

/**
 * A node may close an idle connection just as the balancer reuses it. HAProxy then closes the client's connection, and expects a repeat.
 * That is rare in a healthy cluster, so it explains only the first failure at the balancer.
 */
export function mayBeIdleClose(ledgers: Ledgers, request: HttpRequest, outcome: Outcome, sentMs: number): boolean {
  if (request.to.kind !== 'balancer' || request.fresh === true) return false;
  const wasClosed = outcome.kind === 'unanswered' && ['closed', 'reset'].includes(outcome.class) && outcome.partial === undefined;
  if (!wasClosed || ledgers.clock.now() - sentMs > SLOW_CHAT_MS) return false;
  const { seen, unusual } = ledgers.of(request);
  return seen.length > 0 && unusual.every(({ failure }) => failure === undefined);
}
