import type { Exchange } from '../contracts/exchange.js';
import type { Observation } from '../model/observation.js';
import type { HttpRequest, ProbeRequest } from '../model/probe-request.js';
import { isSlow, SLOW_THRESHOLDS_MS } from './slow-thresholds.js';

// An AISBF node has a single event loop, which one request can block. So when a chat is slow, the runner sends a side probe: a trivial
// `GET /` to the same node. If that has to wait too, the whole node is blocked, which is called a standstill. If it is served at once, only
// the chat's provider is slow.

export const SLOW_CHAT_MS = SLOW_THRESHOLDS_MS.chat;

const LOGIN_PATH = /\/login(\?|$)/;
/** Matches `/api/v1/models` and `/api/v1/providers/health`. A path that ends in `/none/models` only tests a token, and lists nothing. */
const LISTING_PATH = /(?<!\/none)\/(models|providers\/health)(\?|$)/;

/** True for a chat, a login, or a listing of models or providers. Each can block the event loop of a node for seconds. */
export function isExpensive(request: ProbeRequest): boolean {
  if (request.kind !== 'http') return false;
  if (request.chat !== undefined) return true;
  const expensivePath = request.method === 'POST' ? LOGIN_PATH : LISTING_PATH;
  return expensivePath.test(request.path);
}

/** On a healthy node, a read waits behind at most this many requests of other clients. */
export const MAX_QUEUED_REQUESTS = 4;

/**
 * Decides whether the node of a slow chat was blocked as a whole.
 *
 * @example During a chat on aisbf-2, its side probe waits 1,500 ms: true. It waits 5 ms: false.
 */
export function showsStandstill({ sideProbe }: Observation): boolean {
  if (sideProbe === undefined) return false;
  // Beside a request through the balancer, all nodes are probed and `silentNodes` is set. Which of them has the chat is not known.
  const isNodeKnown = sideProbe.silentNodes === undefined;
  return isNodeKnown && isSlow(sideProbe.waitedMs, 'chat');
}

/** The chat must go on for this long after its side probe was sent. Otherwise the node may have responded only because the chat ended. */
const MIN_CHAT_REMAINDER_MS = 2 * SLOW_CHAT_MS;

/** True if the node responded to the side probe at once, and the chat went on for long after that. */
export function showsResponsiveNode({ sideProbe, atMs, durationMs }: Observation): boolean {
  if (sideProbe === undefined || isSlow(sideProbe.waitedMs, 'chat')) return false;
  const chatEndMs = atMs + durationMs;
  return sideProbe.atMs + MIN_CHAT_REMAINDER_MS <= chatEndMs;
}

/** True if more than one node had a standstill, which no fault of a single node explains. */
export function severalNodesStoodStill(observations: readonly Observation[]): boolean {
  const blockedNodes = observations.filter(showsStandstill).map(({ question: chat }) => chat.factors.node);
  return new Set(blockedNodes).size > 1;
}

/** True for the standard chat of a built-in check to one provider. A stream, a variant or the step of a spec may be slow by its content. */
function isStandardChat({ chat, step }: HttpRequest): boolean {
  if (chat?.kind !== 'direct' || step !== undefined) return false;
  return chat.stream === undefined && chat.variant === undefined;
}

const completedOnNode = ({ request, http }: Exchange): boolean => request.to.kind === 'node' && http?.status === 200;

/**
 * Returns the standard chats that went straight to a node and completed, quickest first, if every one of them was slow.
 *
 * @example Chats of 4, 3 and 5 s are all returned. If a fourth took 200 ms, none is.
 */
export function chatsIfAllAreSlow(exchanges: readonly Exchange[]): readonly Exchange[] {
  const chats = exchanges.filter((exchange) => isStandardChat(exchange.request) && completedOnNode(exchange));
  const areAllSlow = chats.every(({ tookMs }) => isSlow(tookMs, 'chat'));
  return areAllSlow ? chats.toSorted((a, b) => a.tookMs - b.tookMs) : [];
}

/** Without Redis, an AISBF node takes longer than this for every chat. A slow model may too, so this alone proves nothing. */
export const STALLED_CHAT_MS = 10_000;
