import type { Exchange } from '../contracts/exchange.js';
import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { isSlow, SLOW_THRESHOLDS_MS } from './slow-thresholds.js';

// If the side probe of a slow chat has to wait too, the whole node is blocked: a standstill.

export const SLOW_CHAT_MS = SLOW_THRESHOLDS_MS.chat;

/** Inference, a model listing and a login can each occupy the only event loop of a released node for seconds. */
export function isExpensive(request: ProbeRequest): boolean {
  if (request.kind !== 'http') return false;
  // `none/models` only tests a user's token, and lists nothing.
  const costlyPath = request.method === 'POST' ? /\/login(\?|$)/ : /(?<!\/none)\/(models|providers\/health)(\?|$)/;
  return request.chat !== undefined || costlyPath.test(request.path);
}

/** On a healthy node, a read waits behind at most this many requests of other clients. */
export const MAX_QUEUED_REQUESTS = 4;

export const showsStandstill = ({ sideProbe }: Observation): boolean =>
  sideProbe?.silentNodes === undefined && isSlow(sideProbe?.waitedMs ?? 0, 'chat');

/** The chat must go on for this long after its side probe was sent. Otherwise the node may have responded only because the chat ended. */
const MIN_CHAT_REMAINDER_MS = 2 * SLOW_CHAT_MS;

/** True if the node responded to the side probe at once, and the chat went on for long after that. */
export function showsResponsiveNode({ sideProbe, atMs, durationMs }: Observation): boolean {
  if (sideProbe === undefined || isSlow(sideProbe.waitedMs, 'chat')) return false;
  return sideProbe.atMs + MIN_CHAT_REMAINDER_MS <= atMs + durationMs;
}

/** True if more than one node had a standstill, which no fault of a single node explains. */
export function severalNodesStoodStill(observations: readonly Observation[]): boolean {
  const blockedNodes = observations.filter(showsStandstill).map(({ question }) => question.factors.node);
  return new Set(blockedNodes).size > 1;
}

/** Returns the plain chats that nodes completed over a single provider, quickest first, if every one of them was slow. */
export function chatsIfAllAreSlow(exchanges: readonly Exchange[]): readonly Exchange[] {
  const chats = exchanges.filter(({ request: { chat, to, step }, http }) => {
    const isPlain = chat?.kind === 'direct' && (chat.stream ?? chat.variant ?? step) === undefined;
    return isPlain && to.kind === 'node' && http?.status === 200;
  });
  return chats.every(({ tookMs }) => isSlow(tookMs, 'chat')) ? chats.toSorted((a, b) => a.tookMs - b.tookMs) : [];
}

/** Without Redis, a released node takes longer than this for every chat. A slow model may too, so this alone proves nothing. */
export const STALLED_CHAT_MS = 10_000;
