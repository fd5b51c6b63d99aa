import { secondLook } from '../../checks/probes/second-look.js';
import { destinationName } from '../../model/key.js';
import type { Observation, Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { LockWish, Release } from '../scheduler/locks.js';
import { forbiddenEffect, withheld } from '../scheduler/permissions.js';
import { chatWishes, nodeWishes, placesOf } from '../scheduler/required-locks.js';
import type { SentProbe, Session } from '../session.js';
import { type ChatResult, chatResultOf, isLateCompletion } from '../targets/chat-result.js';
import { knownSilence, lookUpOutcome, needsOnlyNode, reachedBy } from '../targets/database-lookups.js';
import { isObserversFault } from './error-codes.js';
import { pause } from './pause.js';
import { sendAdmitted } from './resend-if-blocked.js';

/** Waits before asking again where the observer itself failed. */
const RETRY_AFTER_MS = [100, 400] as const;

/** How long a request waits for a rate limit where its own time is measured, or where no declared route depends on it. */
const SHORT_WAIT_MS = 2_000;

const maxWaitOf = ({ afterChats, pauseMs, to }: HttpRequest): number =>
  pauseMs !== undefined || (afterChats === true && to.kind === 'balancer') ? SHORT_WAIT_MS : Number.POSITIVE_INFINITY;

interface Asked extends Tried {
  /** It completed, and took longer than its routes accept. */
  readonly late: boolean;
}

/** What came of a request, and when it was sent. */
export interface Tried {
  readonly outcome: Outcome;
  readonly fromMs: number;
  readonly sent: SentProbe;
}

/** Asks one HTTP request under locks, limits, budget and harm rules, and records what came of it. */
export async function sendHttp(session: Session, request: HttpRequest, bearerHeld = false): Promise<Observation> {
  const forbidden = forbiddenEffect(request, session.cluster.allow) ?? interrupted(session);
  if (forbidden) return session.observe(request, forbidden, session.now());
  const unlock = await locked(session, request, chatWishes(request, session.cluster, bearerHeld));
  try {
    // Not in a bracket: that counts completions.
    const again = bearerHeld ? undefined : secondLook(request);
    const { observation, late } = await onItsNodes(session, request, needsNodeAlone(request), () => sendAndRecord(session, request));
    // Before anybody else is turned away for it. Beside others it may have been late for their sake.
    if (late && again !== undefined && session.seen.get(again.key) === undefined)
      await onItsNodes(session, again, true, () => sendAndRecord(session, again));
    return observation;
  } finally {
    unlock();
  }
}

/** The same, once and without a line in the record, for whoever asks often and records once. */
export async function sendUnrecorded(session: Session, request: HttpRequest, bearerHeld = false): Promise<Tried> {
  const forbidden = forbiddenEffect(request, session.cluster.allow) ?? interrupted(session);
  if (forbidden) return { outcome: forbidden, fromMs: session.now(), sent: { attempt: 1 } };
  const unlock = await locked(session, request, chatWishes(request, session.cluster, bearerHeld));
  try {
    return await onItsNodes(session, request, needsNodeAlone(request), async () => {
      const { outcome, fromMs, sent } = await send(session, request, SHORT_WAIT_MS);
      return { outcome, fromMs, sent };
    });
  } finally {
    unlock();
  }
}

async function locked(session: Session, request: HttpRequest, wishes: readonly LockWish[]): Promise<Release> {
  const sinceMs = session.now();
  const release = await session.locks.acquire(wishes);
  session.waits.locked(request, sinceMs);
  return release;
}

/** Other chats could delay it. That matters for the repeat of a late chat, and for a chat whose time a spec limits. */
const needsNodeAlone = ({ chat, step }: HttpRequest): boolean =>
  chat !== undefined && (chat.confirms !== undefined || step?.isTimed === true);

/** Does something with its nodes while it is its turn there. */
async function onItsNodes<T>(session: Session, request: HttpRequest, alone: boolean, work: () => Promise<T>): Promise<T> {
  const unlock = await locked(session, request, nodeWishes(request, session.cluster, alone));
  try {
    // Before a place among those under way: who waits for a turn must not keep others from theirs.
    const sinceMs = session.now();
    const turn = await session.turns.take(request);
    session.waits.locked(request, sinceMs);
    try {
      const leave = await session.capacity.enter(destinationName(request.to));
      turn.sent();
      try {
        return await work();
      } finally {
        leave();
      }
    } finally {
      turn.end();
    }
  } finally {
    unlock();
  }
}

async function sendAndRecord(session: Session, request: HttpRequest): Promise<{ observation: Observation; late: boolean }> {
  const { outcome, fromMs, late, sent } = await send(session, request);
  return { observation: session.observe(request, outcome, fromMs, sent), late };
}

/**
 * Asks one that needs no lock and waits for no turn, within the capacity that its caller entered. It is recorded when there is time for it
 * ({@link Session.backlog}): its place is free for the next request as soon as it answered.
 */
export async function sendNow(session: Session, request: HttpRequest): Promise<void> {
  const forbidden = forbiddenEffect(request, session.cluster.allow) ?? session.slowPlaces.spared(request);
  const { outcome, fromMs, sent } = forbidden
    ? { outcome: forbidden, fromMs: session.now(), sent: { attempt: 1 } }
    : await send(session, request);
  const doneMs = session.now();
  session.backlog.add(() => session.observe(request, outcome, fromMs, { doneMs, ...sent }));
}

/** Why the request would not be sent if it came to it now, undefined where it would. */
export function forbiddenByHarm(session: Session, request: HttpRequest): Outcome | undefined {
  const slow = request.chat === undefined ? undefined : session.slowPlaces.spared(request);
  if (slow !== undefined) return slow;
  const why = session.harm.forbids(request, placesOf(request, session.cluster));
  return why === undefined ? undefined : withheld('would-trip-cooldown', why);
}

const reasonOf = ({ reason }: AbortSignal): string => (reason instanceof Error ? reason.message : String(reason));

export const interrupted = (session: Session): Outcome | undefined =>
  session.signal.aborted ? withheld('interrupted', `the run ended before it was sent: ${reasonOf(session.signal)}`) : undefined;

async function send(session: Session, request: HttpRequest, maxWaitMs = maxWaitOf(request)): Promise<Asked> {
  for (let attempt = 1; ; attempt++) {
    const instead =
      interrupted(session) ??
      knownSilence(session.reach, request, session.cluster) ??
      forbiddenByHarm(session, request) ??
      unpaid(session, request);
    if (instead) return { outcome: instead, fromMs: session.now(), sent: { attempt }, late: false };
    const traceparent = session.trace.next();
    const { outcome, thrown, fromMs, toMs, admission, sideProbe } = await sendAdmitted(session, request, traceparent, maxWaitMs);
    session.budget.settle(request, outcome);
    const wait = RETRY_AFTER_MS[attempt - 1];
    if (wait === undefined || thrown === undefined || !isObserversFault(thrown) || session.signal.aborted) {
      const result = learn(session, request, outcome, fromMs);
      return {
        outcome,
        fromMs,
        sent: { attempt, traceparent, admission, sideProbe, doneMs: toMs },
        late: result !== undefined && isLateCompletion(result),
      };
    }
    await pause(wait, session.signal);
  }
}

function unpaid(session: Session, request: HttpRequest): Outcome | undefined {
  const why = session.budget.take(request);
  return why === undefined ? undefined : withheld('budget', why);
}

/** Later than its routes accept, and not for the load of this machine alone: no provider is held for that. */
function isLate(session: Session, { chat }: HttpRequest, sentAt: number): boolean {
  const most = chat?.lateAfterMs ?? Number.POSITIVE_INFINITY;
  return session.now() - sentAt > most && session.observer.takenSince(sentAt) > most;
}

/** Before the locks are given back: whoever waits for the same provider must know. */
function learn(session: Session, request: HttpRequest, outcome: Outcome, sentAt: number): ChatResult | undefined {
  const place = destinationName(request.to);
  // A chat may wait for its provider: its silence says nothing of look-ups.
  const names = request.chat === undefined || outcome.kind === 'answered' ? reachedBy(request, session.cluster) : [place];
  // A spec may set a short time-out or call a slow endpoint, which must not shorten the wait for other requests.
  const isLostStep = request.step !== undefined && outcome.kind === 'unanswered';
  for (const name of isLostStep && request.step?.timeoutMs !== undefined ? [] : names) {
    // Behind a balancer, other nodes may still respond.
    const isOwn = request.to.kind === 'node' && (name !== place || needsOnlyNode(request, session.cluster));
    session.reach.record(name, name === place ? outcome : lookUpOutcome(outcome), isOwn);
  }
  if (!isLostStep) session.patience.record(request, outcome);
  session.slowPlaces.record(request, outcome);
  if (outcome.kind === 'answered') session.harm.answered(place);
  if (outcome.kind === 'unanswered') session.harm.unanswered(request, placesOf(request, session.cluster), outcome.class);
  if (!request.chat || !session.context) return undefined;
  const result = chatResultOf(request, outcome, isLate(session, request, sentAt));
  const served = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : undefined;
  if (result) session.harm.record(request, served === undefined ? placesOf(request, session.cluster) : [served], result);
  return result;
}
