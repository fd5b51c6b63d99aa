import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import type { TlsRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import { knownFailure } from '../targets/unreachable-targets.js';
import { safeOutcome } from './safe-outcome.js';
import { skipIfInterrupted } from './send-http.js';

/** Makes and records one TLS handshake. It sends no request, so it costs no budget and can harm no provider. */
export async function sendTls(session: Session, request: TlsRequest): Promise<void> {
  const target = destinationName(request.to);
  const releaseSlot = await session.concurrency.acquire(target);
  try {
    const fromMs = session.now();
    session.observe(request, await performHandshake(session, request, fromMs), fromMs);
  } finally {
    releaseSlot();
  }
}

async function performHandshake(session: Session, request: TlsRequest, fromMs: number): Promise<Outcome> {
  const outcomeWithoutSending = skipIfInterrupted(session) ?? knownFailure(session.ledgers, request);
  if (outcomeWithoutSending !== undefined) return outcomeWithoutSending;
  const outcome = await safeOutcome(() => session.tls.send(request, session.signal));
  // Only a failure updates the target's health. A target that completes a handshake may still never respond to a request.
  if (outcome.kind === 'unanswered') session.ledgers.record(request, outcome, fromMs);
  return outcome;
}
