import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import type { TlsRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import { safeOutcome } from './safe-outcome.js';
import { interrupted } from './send-http.js';

/** One handshake, within the limits of its place. It is no request: nothing is sent, so it costs nothing and does no harm. */
export async function sendTls(session: Session, request: TlsRequest): Promise<void> {
  const place = destinationName(request.to);
  const leave = await session.capacity.enter(place);
  try {
    const fromMs = session.now();
    session.observe(request, await shakeHands(session, request, place), fromMs);
  } finally {
    leave();
  }
}

async function shakeHands(session: Session, request: TlsRequest, place: string): Promise<Outcome> {
  const instead = interrupted(session) ?? session.reach.knownOutcome(place);
  if (instead !== undefined) return instead;
  const outcome = await safeOutcome(() => session.tls.send(request, session.signal));
  // A handshake is no answer: a place that completes it and then keeps silent is as silent as any.
  if (outcome.kind === 'unanswered') session.reach.record(place, outcome);
  return outcome;
}
