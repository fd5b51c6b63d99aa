import { omit } from 'es-toolkit';
import { timeoutsOf } from '../../checks/probes/request-timeouts.js';
import { nonChatTimeouts } from '../../cluster-file/timeouts.js';
import type { LimitResponse } from '../../contracts/client-limits.js';
import type { Admission, SideProbe } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import type { HttpAttempt } from './http/http-probe.js';
import { outcomeOfThrown } from './safe-outcome.js';

interface Attempt extends HttpAttempt {
  /** Set if a trivial request was sent beside this chat, to test whether the whole node was blocked. */
  readonly sideProbe: SideProbe | undefined;
}

/** The last attempt, whose outcome is recorded. */
interface LastAttempt extends Attempt {
  readonly fromMs: number;
  readonly toMs: number;
  /** What it took to get the request accepted: another User-Agent, or waiting for a rate limit. */
  readonly admission: Admission | undefined;
}

async function sendOnce(session: Session, request: HttpRequest, traceparent: string, userAgent: string | undefined): Promise<Attempt> {
  const { context, slowChats } = session;
  const sentMs = session.now();
  const timeouts = context === undefined ? nonChatTimeouts(session.cluster.limits) : timeoutsOf(context, request);
  const hasOwnTimeout = request.step?.timeoutMs !== undefined;
  const headersTimeoutMs = hasOwnTimeout ? undefined : session.health.headersTimeoutMs(request);
  // A target that has timed out before gets a shorter wait, which an extension would undo.
  // Otherwise a request that is stuck behind a slow chat gets more time.
  const extension = headersTimeoutMs === undefined ? (limitMs: number) => slowChats.extensionMs(request, sentMs, limitMs) : undefined;
  const endChat = request.chat === undefined ? undefined : slowChats.track(request, timeouts.headersTimeoutMs.ms);
  session.inFlight.begin(request);
  let tried: HttpAttempt;
  try {
    const isUninterruptible = !session.signal.aborted && session.uninterruptible.has(request.key);
    tried = await session.http.send(request, traceparent, { timeouts, headersTimeoutMs, extension, userAgent, isUninterruptible });
  } catch (error) {
    tried = { outcome: outcomeOfThrown(error) };
  }
  session.inFlight.end(request);
  return { outcome: tried.outcome, thrown: tried.thrown, sideProbe: endChat?.(tried.outcome.kind === 'answered') };
}

function admissionOf(userAgent: string | undefined, limits: readonly LimitResponse[]): Admission | undefined {
  const [limit] = limits;
  if (limit === undefined) return userAgent === undefined ? undefined : { userAgent };
  return { limited: { status: limit.status, by: limit.by, times: limits.length }, ...omitUndefined({ userAgent }) };
}

/**
 * Sends a request. It is sent again if it was rejected for something that only this client does: its User-Agent or its request rate.
 *
 * @param maxWaitMs how long the request may wait for a rate limit
 */
export async function sendAndResendIfBlocked(
  session: Session,
  request: HttpRequest,
  traceparent: string,
  maxWaitMs: number,
): Promise<LastAttempt> {
  const { rateLimits, userAgents } = session;
  const latestMs = session.now() + maxWaitMs;
  const limits: LimitResponse[] = [];
  for (;;) {
    const isWaitTooLong = rateLimits.isPaced(request) && !(await rateLimits.waitForSlot(request, latestMs));
    const fromMs = session.now();
    const userAgent = userAgents.userAgentFor(request);
    const { outcome, thrown, sideProbe } = await sendOnce(session, request, traceparent, userAgent);
    const last = { outcome, thrown, sideProbe, fromMs, toMs: session.now(), admission: admissionOf(userAgent, limits) };
    const http = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined;
    // If the request can wait no longer, its response is final even if it is a rejection.
    const rejection = http === undefined || isWaitTooLong ? undefined : rateLimits.record(request, http, fromMs);
    const isRateLimited = rejection !== undefined;
    const mayBeUserAgent = !isRateLimited && userAgent === undefined && userAgents.isSuspect(request, outcome);
    const hasSwitchedUserAgent = mayBeUserAgent && (await userAgents.tryClientUserAgent(request));
    const shouldResend = isRateLimited || hasSwitchedUserAgent;
    if (!shouldResend || session.signal.aborted) return last;
    // A rejected chat produced no completion, so the repeat costs only a request.
    const budgetShortfall = session.budget.charge(omit(request, ['chat']));
    if (budgetShortfall !== undefined) return last;
    if (isRateLimited) limits.push(rejection);
  }
}
