import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import type { TlsRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import { safeOutcome } from './safe-outcome.js';
import { interrupted } from './send-http.js';

/** Makes and records one TLS handshake. It sends no request, so it costs no budget and can harm no provider. */
export async function sendTls(session: Session, request: TlsRequest): Promise<void> {
  const target = destinationName(request.to);
  const releaseSlot = await session.concurrency.acquire(target);
  try {
    const fromMs = session.now();
    session.observe(request, await shakeHands(session, request, target), fromMs);
  } finally {
    releaseSlot();
  }
}

async function shakeHands(session: Session, request: TlsRequest, target: string): Promise<Outcome> {
  const substitute = interrupted(session) ?? session.health.knownFailureOf(target);
  if (substitute !== undefined) return substitute;
  const outcome = await safeOutcome(() => session.tls.send(request, session.signal));
  // Only failures count: a target may complete the handshake and still never respond.
  if (outcome.kind === 'unanswered') session.health.recordReachability(target, outcome);
  return outcome;
}
