import { timeoutsOf } from '../../engine/probes/request-timeouts.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import type { HttpSendOptions } from './http/http-probe.js';
import { safeOutcome } from './safe-outcome.js';

/** Sends and records a request that removes test data. It is sent even if the budget is used up or the run was interrupted. */
export async function sendCleanupRequest(session: Session, request: HttpRequest): Promise<Outcome> {
  const { outcome, fromMs, traceparent } = await sendCleanupUnrecorded(session, request);
  return session.observe(request, outcome, fromMs, { attempt: 1, traceparent }).outcome;
}

export async function sendCleanupUnrecorded(session: Session, request: HttpRequest) {
  const fromMs = session.now();
  const traceparent = session.trace.next();
  // The context is unset early in a run. The default time-outs then apply.
  const timeoutOption = session.context && { timeouts: timeoutsOf(session.context, request) };
  const options: HttpSendOptions = { isUninterruptible: true, userAgent: session.userAgents.userAgentFor(request), ...timeoutOption };
  const outcome = await safeOutcome(async () => (await session.http.send(request, traceparent, options)).outcome);
  return { outcome, fromMs, traceparent };
}
