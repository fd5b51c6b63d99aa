import { omit } from 'es-toolkit';
import { isDeclared, nonChatTimeouts, TIMEOUT_KEYS } from '../../cluster-file/timeouts.js';
import type { LimitResponse } from '../../contracts/client-limits.js';
import { timeoutsOf } from '../../engine/probes/request-timeouts.js';
import type { Admission, SideProbe } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import type { HttpAttempt } from './http/http-probe.js';
import { outcomeOfThrown } from './safe-outcome.js';

interface Attempt extends HttpAttempt {
  readonly sideProbe: SideProbe | undefined;
  readonly failedUnderLoad: boolean;
}

interface LastAttempt extends Attempt {
  readonly fromMs: number;
  readonly toMs: number;
  readonly admission: Admission | undefined;
}

/** A request gets more time behind a slow chat of this run. A read also gets more if all nodes are slow, unless the user set its limit. */
function extensionMs(session: Session, request: HttpRequest, sentMs: number, limitMs: number): number {
  const behindChatMs = session.slowChats.extensionMs(request, sentMs, limitMs);
  const isChosen = request.step?.timeoutMs !== undefined || TIMEOUT_KEYS.some((key) => isDeclared(session.cluster.limits, key));
  if (request.chat !== undefined || isChosen) return behindChatMs;
  return Math.max(behindChatMs, session.waitBudget.commonDelay.extensionMs(session.now() - sentMs, limitMs));
}

async function sendOnce(session: Session, request: HttpRequest, traceparent: string, userAgent: string | undefined): Promise<Attempt> {
  const { context, slowChats } = session;
  const sentMs = session.now();
  // The context is unset early in a run. The default time-outs then apply.
  const timeouts = context === undefined ? nonChatTimeouts(session.cluster.limits) : timeoutsOf(context, request);
  const hasOwnTimeout = request.step?.timeoutMs !== undefined;
  const headersTimeoutMs = hasOwnTimeout ? undefined : session.health.headersTimeoutMs(request);
  const isShortened = headersTimeoutMs !== undefined && (request.chat !== undefined || headersTimeoutMs < timeouts.headersTimeoutMs.ms);
  const extension = isShortened ? undefined : (limitMs: number) => extensionMs(session, request, sentMs, limitMs);
  const stopTrackingChat = request.chat === undefined ? undefined : slowChats.track(request, timeouts.headersTimeoutMs.ms);
  session.inFlight.begin(request);
  const endLoad = session.ownLoad.begin(request);
  let attempt: HttpAttempt;
  try {
    const isUninterruptible = !session.signal.aborted && session.uninterruptible.has(request.key);
    attempt = await session.http.send(request, traceparent, { timeouts, headersTimeoutMs, extension, userAgent, isUninterruptible });
  } catch (error) {
    attempt = { outcome: outcomeOfThrown(error) };
  }
  session.inFlight.end(request);
  const sideProbe = stopTrackingChat?.(attempt.outcome.kind === 'answered');
  return { outcome: attempt.outcome, thrown: attempt.thrown, sideProbe, failedUnderLoad: endLoad(attempt.outcome) };
}

function admissionOf(userAgent: string | undefined, rateLimitRejections: readonly LimitResponse[]): Admission | undefined {
  const [first] = rateLimitRejections;
  if (first === undefined) return userAgent === undefined ? undefined : { userAgent };
  return { limited: { status: first.status, by: first.by, times: rateLimitRejections.length }, ...omitUndefined({ userAgent }) };
}

/** Sends a request again if the target blocked this tool's User-Agent or request rate. `maxWaitMs` limits the wait for a rate limit. */
export async function sendAndResendIfBlocked(
  session: Session,
  request: HttpRequest,
  traceparent: string,
  maxWaitMs: number,
): Promise<LastAttempt> {
  const { rateLimits, userAgents } = session;
  const deadlineMs = session.now() + maxWaitMs;
  const rateLimitRejections: LimitResponse[] = [];
  for (;;) {
    const isWaitTooLong = rateLimits.isPaced(request) && !(await rateLimits.waitForSlot(request, deadlineMs));
    const fromMs = session.now();
    const userAgent = userAgents.userAgentFor(request);
    const { outcome, ...details } = await sendOnce(session, request, traceparent, userAgent);
    const attempt = { outcome, ...details, fromMs, toMs: session.now(), admission: admissionOf(userAgent, rateLimitRejections) };
    const response = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined;
    // If the request can wait no longer, its response is final even if it is a rejection.
    const rejection = response === undefined || isWaitTooLong ? undefined : rateLimits.record(request, response, fromMs);
    const isRateLimited = rejection !== undefined;
    const isDefaultUserAgent = userAgent === undefined;
    const mayBeUserAgent = !isRateLimited && isDefaultUserAgent && userAgents.isSuspect(request, outcome);
    const hasSwitchedUserAgent = mayBeUserAgent && (await userAgents.tryClientUserAgent(request));
    const shouldResend = isRateLimited || hasSwitchedUserAgent;
    if (!shouldResend || session.signal.aborted) return attempt;
    // A rejected chat produced no completion, so the budget is charged for a plain request.
    const budgetShortfall = session.budget.charge(omit(request, ['chat']));
    if (budgetShortfall !== undefined) return attempt;
    if (isRateLimited) rateLimitRejections.push(rejection);
  }
}
