import type { Exchange } from '../contracts/exchange.js';
import type { Observation } from '../model/observation.js';
import type { HttpRequest, ProbeRequest } from '../model/probe-request.js';
import { isSlow, SLOW_THRESHOLDS_MS } from './slow-thresholds.js';

// An AISBF node has a single event loop, which one request can block. So when a chat is slow, the runner sends a side probe: a trivial
// `GET /` to the same node. If that has to wait too, the whole node is blocked, which is called a standstill. If it is served at once, only
// the chat's provider is slow.

/** A chat gets its side probe after this time, which is 1 s. A side probe that waits as long is slow. */
export const SLOW_CHAT_MS = SLOW_THRESHOLDS_MS.chat;
/** Without Redis, an AISBF node takes longer than this for every chat. A slow model may too, so this alone proves nothing. */
export const STALLED_CHAT_MS = 10_000;
/** On a healthy node, a read waits behind at most this many requests of other clients. */
export const MAX_QUEUED_REQUESTS = 4;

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

/**
 * Decides whether the node of a slow chat was blocked as a whole.
 *
 * @example During a chat on aisbf-2, its side probe waits 1,500 ms: true. It waits 5 ms: false.
 */
export function showsStandstill({ sideProbe }: Observation): boolean {
  if (sideProbe === undefined) return false;
  // Only a request through the balancer has `silentNodes`. All nodes are probed then, because it is unknown which one has the request.
  const wentThroughBalancer = sideProbe.silentNodes !== undefined;
  return !wentThroughBalancer && isSlow(sideProbe.waitedMs, 'chat');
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
  const blockingChats = observations.filter(showsStandstill).map(({ question }) => question);
  const blockedNodes = blockingChats.map(({ factors }) => factors.node);
  return new Set(blockedNodes).size > 1;
}

/** True for the usual short chat of a built-in check. A stream, or a chat with another prompt, may be slow because of its content. */
function isStandardChat({ chat, step }: HttpRequest): boolean {
  const namesOneProvider = chat?.kind === 'direct';
  const isFromUserSpec = step !== undefined;
  if (!namesOneProvider || isFromUserSpec) return false;
  const hasUsualPrompt = chat.variant === undefined;
  return hasUsualPrompt && chat.stream === undefined;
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
