import { confirmationRequest } from '../../engine/probes/confirmation-request.js';
import { destinationName } from '../../model/key.js';
import type { Observation, Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { LockRequest, Release } from '../scheduler/locks.js';
import { skipIfEffectForbidden, withheldOutcome } from '../scheduler/permissions.js';
import { chatLocks, nodeLocks, orderLock, possibleTargetsOf } from '../scheduler/required-locks.js';
import type { SentProbe, Session } from '../session.js';
import { type ChatResult, chatResultOf, isLateCompletion } from '../targets/chat-result.js';
import { isLocalFailure } from './error-codes.js';
import { pause } from './pause.js';
import { sendAndResendIfBlocked } from './resend-if-blocked.js';

/** The pauses before each retry. A request is retried only if this machine failed to send it. */
const RETRY_PAUSES_MS = [100, 400] as const;

/** A request that cannot wait long (see `maxWaitOf`) waits at most this time for a rate limit. */
const SHORT_WAIT_MS = 2_000;

/** Some requests must arrive in order. A request has surely arrived after this time, so the next may be sent even if the first hangs. */
const SURELY_ARRIVED_MS = 250;

/** Returns how long a request may wait for a rate limit. */
function maxWaitOf({ afterChats, pauseMs, to }: HttpRequest): number {
  const isSentAtSetTime = pauseMs !== undefined;
  // The last requests to the balancer are inessential, because no route of the cluster file depends on them.
  const isInessential = afterChats === true && to.kind === 'balancer';
  return isSentAtSetTime || isInessential ? SHORT_WAIT_MS : Number.POSITIVE_INFINITY;
}

interface SentRequestWithLateness extends SentRequest {
  /** True for a chat that succeeded, but exceeded its latency limit. */
  readonly late: boolean;
}

/** The outcome of a request, and when and how it was sent. */
export interface SentRequest {
  readonly outcome: Outcome;
  readonly fromMs: number;
  readonly sent: SentProbe;
}

/**
 * Sends and records one HTTP request. The request is skipped if it is not allowed, exceeds the budget, or could harm a provider.
 *
 * @param holdsTokenLock true if the caller counts the completions of the request's token, and already holds the lock on that token
 */
export async function sendHttp(session: Session, request: HttpRequest, holdsTokenLock = false): Promise<Observation> {
  const forbidden = skipIfEffectForbidden(request, session.cluster.allow) ?? skipIfInterrupted(session);
  if (forbidden) return session.observe(request, forbidden, session.now());
  const unlock = await acquireLocks(session, request, chatLocks(request, session.cluster, holdsTokenLock));
  try {
    // A late chat is repeated once, unless the caller counts completions.
    const repeat = holdsTokenLock ? undefined : confirmationRequest(request);
    const { observation, late } = await withNodeLocks(session, request, needsNodeAlone(request), () => sendAndRecord(session, request));
    // Other chats may have delayed this chat, so the repeat has the node to itself.
    // The chat locks are still held, so waiting chats start only after the result of the repeat is known.
    if (late && repeat !== undefined && !session.seen.has(repeat.key)) {
      const alone = true;
      await withNodeLocks(session, repeat, alone, () => sendAndRecord(session, repeat));
    }
    return observation;
  } finally {
    unlock();
  }
}

/** Sends a request once without recording it, for callers that poll and record only the last response. */
export async function sendUnrecorded(session: Session, request: HttpRequest, holdsTokenLock = false): Promise<SentRequest> {
  const forbidden = skipIfEffectForbidden(request, session.cluster.allow) ?? skipIfInterrupted(session);
  if (forbidden) return { outcome: forbidden, fromMs: session.now(), sent: { attempt: 1 } };
  const unlock = await acquireLocks(session, request, chatLocks(request, session.cluster, holdsTokenLock));
  try {
    return await withNodeLocks(session, request, needsNodeAlone(request), async () => {
      const { outcome, fromMs, sent } = await send(session, request, SHORT_WAIT_MS);
      return { outcome, fromMs, sent };
    });
  } finally {
    unlock();
  }
}

async function acquireLocks(session: Session, request: HttpRequest, locks: readonly LockRequest[]): Promise<Release> {
  const sinceMs = session.now();
  const release = await session.locks.acquire(locks);
  session.queueTimes.locked(request, sinceMs);
  return release;
}

/** A chat needs the node to itself if it repeats (`confirms`) a late chat, or if a user-written test limits its duration. */
const needsNodeAlone = ({ chat, step }: HttpRequest): boolean =>
  chat !== undefined && (chat.confirms !== undefined || step?.isTimed === true);

/** Runs `work` while the request holds its node locks, its order lock and a concurrency slot. */
async function withNodeLocks<T>(session: Session, request: HttpRequest, alone: boolean, work: () => Promise<T>): Promise<T> {
  const unlockNodes = await acquireLocks(session, request, nodeLocks(request, session.cluster, alone));
  // `inTurn` marks requests that must arrive in order.
  const unlockOrder = request.inTurn ? await acquireLocks(session, request, [orderLock(request)]) : undefined;
  // The slot is acquired last, so that a request occupies no slot while it waits for a lock.
  const releaseSlot = await session.concurrency.acquire(destinationName(request.to));
  const arrivalTimer = unlockOrder && setTimeout(unlockOrder, SURELY_ARRIVED_MS);
  try {
    return await work();
  } finally {
    releaseSlot();
    clearTimeout(arrivalTimer);
    unlockOrder?.();
    unlockNodes();
  }
}

async function sendAndRecord(session: Session, request: HttpRequest): Promise<{ observation: Observation; late: boolean }> {
  const { outcome, fromMs, late, sent } = await send(session, request);
  return { observation: session.observe(request, outcome, fromMs, sent), late };
}

/**
 * Sends a request that needs no lock. The caller holds its concurrency slot. Recording is deferred, so that the slot is free for the next
 * request as soon as the response has arrived.
 */
export async function sendLockFree(session: Session, request: HttpRequest): Promise<void> {
  const forbidden = skipIfEffectForbidden(request, session.cluster.allow) ?? skipIfUnhealthy(session, request);
  const { outcome, fromMs, sent } = forbidden
    ? { outcome: forbidden, fromMs: session.now(), sent: { attempt: 1 } }
    : await send(session, request);
  const doneMs = session.now();
  session.deferredWork.add(() => session.observe(request, outcome, fromMs, { doneMs, ...sent }));
}

/** Returns a skipped outcome if the target is known to be slow, or if the run has already waited too long for the target. */
export const skipIfUnhealthy = (session: Session, request: HttpRequest): Outcome | undefined =>
  session.health.skipIfSlow(request) ?? session.waitBudget.skipIfUsedUp(request);

/** Returns a skipped outcome if the request could make a node disable a provider, or is a chat to an unhealthy target. */
export function skipIfHarmful(session: Session, request: HttpRequest): Outcome | undefined {
  const unhealthy = request.chat === undefined ? undefined : skipIfUnhealthy(session, request);
  if (unhealthy !== undefined) return unhealthy;
  const why = session.providerGuard.forbids(request, possibleTargetsOf(request, session.cluster));
  return why === undefined ? undefined : withheldOutcome('would-trip-cooldown', why);
}

const reasonOf = ({ reason }: AbortSignal): string => (reason instanceof Error ? reason.message : String(reason));

/** Returns a skipped outcome if the run was interrupted. */
export const skipIfInterrupted = (session: Session): Outcome | undefined =>
  session.signal.aborted ? withheldOutcome('interrupted', `the run ended before it was sent: ${reasonOf(session.signal)}`) : undefined;

/** Sends a request unless something forbids it, and retries if this machine failed to send it. */
async function send(session: Session, request: HttpRequest, maxWaitMs = maxWaitOf(request)): Promise<SentRequestWithLateness> {
  for (let attempt = 1; ; attempt++) {
    const outcomeWithoutSending =
      skipIfInterrupted(session) ??
      session.health.knownFailure(request) ??
      skipIfHarmful(session, request) ??
      chargeBudget(session, request);
    if (outcomeWithoutSending) return { outcome: outcomeWithoutSending, fromMs: session.now(), sent: { attempt }, late: false };
    const traceparent = session.trace.next();
    if (request.chat !== undefined) session.waitBudget.chatStarted();
    const { outcome, thrown, fromMs, toMs, admission, sideProbe } = await sendAndResendIfBlocked(session, request, traceparent, maxWaitMs);
    if (request.chat !== undefined) session.waitBudget.chatEnded();
    // The budget replaces the tokens that it reserved with the tokens that were used.
    session.budget.settle(request, outcome);
    const retryPauseMs = RETRY_PAUSES_MS[attempt - 1];
    const isFinal = retryPauseMs === undefined || !isLocalFailure(thrown) || session.signal.aborted;
    if (isFinal) {
      const result = updateTargetState(session, request, outcome, fromMs);
      const late = result !== undefined && isLateCompletion(result);
      session.waitBudget.record(request, outcome, fromMs, late);
      return { outcome, fromMs, sent: { attempt, traceparent, admission, sideProbe, doneMs: toMs }, late };
    }
    await pause(retryPauseMs, session.signal);
  }
}

function chargeBudget(session: Session, request: HttpRequest): Outcome | undefined {
  const why = session.budget.charge(request);
  return why === undefined ? undefined : withheldOutcome('budget', why);
}

/** Returns true if a chat exceeded its latency limit even without the time in which this machine was starved of CPU. */
function isLate(session: Session, { chat }: HttpRequest, sentAt: number): boolean {
  const limitMs = chat?.lateAfterMs ?? Number.POSITIVE_INFINITY;
  return session.now() - sentAt > limitMs && session.loadMonitor.unstarvedMsSince(sentAt) > limitMs;
}

/** Updates what is known about the target and its providers. This runs before the locks are released, so that waiting chats see it. */
function updateTargetState(session: Session, request: HttpRequest, outcome: Outcome, sentAt: number): ChatResult | undefined {
  const target = destinationName(request.to);
  session.health.record(request, outcome);
  if (outcome.kind === 'answered') session.providerGuard.recordResponse(target);
  if (outcome.kind === 'unanswered')
    session.providerGuard.recordNoResponse(request, possibleTargetsOf(request, session.cluster), outcome.class);
  if (!request.chat || !session.context) return undefined;
  const result = chatResultOf(request, outcome, isLate(session, request, sentAt));
  const servingNode = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : undefined;
  if (result)
    session.providerGuard.record(request, servingNode === undefined ? possibleTargetsOf(request, session.cluster) : [servingNode], result);
  return result;
}
