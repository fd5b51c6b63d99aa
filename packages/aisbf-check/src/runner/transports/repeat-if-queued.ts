import { omit } from 'es-toolkit';
import { failoversOf } from '../../engine/chat/failover.js';
import { type Responses, valueFrom } from '../../engine/judging.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { chatKindOf, completedBeside, mayQueue, mayShareProvider } from '../scheduler/model-turns.js';
import type { Session } from '../session.js';
import { inFlight } from '../targets/in-flight.js';
import type { Ledgers } from '../targets/ledger.js';
import { repeatOf } from './repeat-alone.js';

// Turns at a model prevent most queues (`scheduler/model-turns.ts`). This file deals with the chat of a spec that met one all the same.

/** Returns the time by which a completed chat has missed the limits of its spec, or 0. */
function overrunMsOf({ step }: HttpRequest, outcome: Outcome, tookMs: number): number {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http' || outcome.answer.status !== 200) return 0;
  const { firstTokenMs = tookMs } = outcome.answer;
  const overrunsMs = step?.source?.step.expect.map((expected) => {
    if (expected.kind === 'maxLatencyMs') return tookMs - expected.limit;
    return expected.kind === 'maxFirstTokenMs' ? firstTokenMs - expected.limit : 0;
  });
  return Math.max(0, ...(overrunsMs ?? []));
}

/** Returns how long a chat that has just ended shared its provider with another chat of this run, at most. */
function sharedMsOf(ledgers: Ledgers, request: HttpRequest, sentMs: number): number {
  const pending = inFlight(ledgers).filter(([other]) => other.kind === 'http' && mayShareProvider(other, request));
  const startsMs = pending.map(([, otherSentMs]) => Math.max(sentMs, otherSentMs));
  const endsMs = completedBeside(ledgers, request, sentMs).map(({ endMs }) => endMs);
  return Math.max(0, ...startsMs.map((startMs) => ledgers.clock.now() - startMs), ...endsMs.map((endMs) => endMs - sentMs));
}

/** A member may have rejected the chat before another completed it. A second rejection could start its cooldown. */
function mayHaveFailedOver({ context, responses: recorded, providerGuard }: Session, request: HttpRequest, outcome: Outcome): boolean {
  const unrecorded = { question: request, outcome, attempt: 1, round: 0, at: '', atMs: 0, durationMs: 0 };
  const responses: Responses = { get: (key) => (key === request.key ? unrecorded : recorded.get(key)), all: () => recorded.all() };
  const failovers = context && valueFrom(failoversOf(context, request, providerGuard), responses);
  return failovers?.some(({ passedOver }) => passedOver.length > 0) ?? true;
}

function repeatOfStep(request: HttpRequest): HttpRequest | undefined {
  const { chat, step } = request;
  // Streams are not cached.
  if (chat?.stream) return request;
  // A later step may rely on the cache, unless its prompt has been made unique anyway.
  const action = step?.source?.step.action;
  const isUnique = step !== undefined && action?.kind === 'chat' && !action.allowsCache;
  const repeat = repeatOf(isUnique ? { ...request, step: omit(step, ['isFollowUp']) } : request, false);
  return repeat && { ...request, body: repeat.body };
}

/**
 * Returns what to send alone in place of a spec's chat that has just ended, if other chats of this run can explain why it was late.
 * @example With a limit of 5 s, a chat of 7 s is repeated if another took its first 4 s. A chat of 20 s is not.
 */
export function repeatIfQueued(session: Session, request: HttpRequest, outcome: Outcome, sentMs: number): HttpRequest | undefined {
  const { ledgers } = session;
  const overrunMs = request.chat === undefined ? 0 : overrunMsOf(request, outcome, session.now() - sentMs);
  if (overrunMs === 0) return undefined;
  const kind = chatKindOf(request);
  if (overrunMs > sharedMsOf(ledgers, request, sentMs)) {
    ledgers.lateChatKinds.add(kind);
    return undefined;
  }
  if (ledgers.lateChatKinds.has(kind) && !mayQueue(ledgers, request)) return undefined;
  ledgers.needsTurnsAtModel.set(kind, true);
  return mayHaveFailedOver(session, request, outcome) ? undefined : repeatOfStep(request);
}
