import type { HttpRequest } from '../../model/probe-request.js';
import { SLOW_CHAT_MS } from '../../patterns/standstills.js';
import type { Ledgers } from '../targets/ledger.js';

// Keeps the chats of this run from queueing behind each other at a model, which all nodes share. A local model often serves one at a time.

/** A model may serve one call at a time. If fewer than this many calls fit into the limit of a chat, the nodes take turns to call it. */
const MIN_CALLS_WITHIN_LIMIT = 3;

/** Chats of one kind call the same models. */
export const chatKindOf = ({ chat, factors }: HttpRequest): string =>
  `${chat?.kind} ${chat?.stream} ${chat?.providers ?? chat?.sentinel} ${factors.provider}`;

export const mayShareProvider = (first: HttpRequest, second: HttpRequest): boolean =>
  first.chat?.providers?.some((provider) => second.chat?.providers?.includes(provider)) === true;

/** The first call of a route with a latency limit has its models to itself, because they may serve one call at a time. */
const isFirstTimedCall = ({ endedChatKinds }: Ledgers, request: HttpRequest): boolean =>
  request.chat?.lateAfterMs !== undefined && request.chat.kind !== 'direct' && !endedChatKinds.has(chatKindOf(request));

/** A control chat that hangs beside another would not show which provider is the cause. */
export const isControl = ({ chat, step, factors }: HttpRequest): boolean =>
  chat?.kind === 'direct' && factors.provider !== undefined && (step ?? chat.declared ?? chat.variant) === undefined;

export const needsModelAlone = (ledgers: Ledgers, request: HttpRequest): boolean =>
  ledgers.needsTurnsAtModel.get(chatKindOf(request)) === true || isFirstTimedCall(ledgers, request);

/** Call this when a chat is sent, and the result when it has completed. */
export function timeModel({ needsTurnsAtModel, clock }: Ledgers, request: HttpRequest, limitMs: number): () => void {
  const [kind, sentMs] = [chatKindOf(request), clock.now()];
  const hadModelAlone = needsTurnsAtModel.get(kind) === true;
  return () => {
    const tookMs = clock.now() - sentMs;
    const allowedMs = request.chat?.lateAfterMs ?? request.step?.lateAfterMs ?? limitMs;
    // A late chat of a route is repeated, so that route needs no margin.
    const safeMs = request.chat?.lateAfterMs ?? allowedMs / MIN_CALLS_WITHIN_LIMIT;
    if (request.chat?.atOnce || tookMs < Math.max(SLOW_CHAT_MS, safeMs) || needsTurnsAtModel.get(kind) === false) return;
    // Taking turns does not help a model that is late even alone.
    needsTurnsAtModel.set(kind, !(hadModelAlone && tookMs > allowedMs));
  };
}
