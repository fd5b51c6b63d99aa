import { DEFAULT_CHAT_TIMEOUT_MS, isDeclared, TIMEOUT_KEYS } from '../../cluster-file/timeouts.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { MAX_QUEUED_REQUESTS, SLOW_CHAT_MS } from '../../patterns/standstills.js';
import { mayShareProvider } from '../scheduler/node-turns.js';
import { chatOf, countsAgainstTarget, hasTimedOut, isTimedOut, type Ledger, type Ledgers, type Seen, type Visit } from './ledger.js';
import { ALL_CHATS, ALL_READS, endpointOf } from './response-times.js';

// Decides how long to wait for a response: longer on a busy cluster, and shorter once a target has timed out.

/** After this many time-outs a target is known to be unhealthy, so its time-outs are shortened further. */
const MANY_TIMEOUTS = 4;
/** The lower bounds of shortened time-outs. They keep a short pause of a node, the balancer or this machine from causing a time-out. */
const MIN_TIMEOUT_MS = { usual: 2_000, unknownEndpoint: 5_000 } as const;
/** Other probes wait only this long for a read of a target that has timed out before. */
const MIN_OVERDUE_MS = 250;
/** A request behind a pending chat checks this often whether that chat has ended. */
const RECHECK_MS = 500;

/** How long a read may wait on a healthy node of this cluster. The other nodes are the measure, so a slow node does not excuse itself. */
export function longestQueueMs(ledgers: Ledgers, ledger: Ledger): number {
  const { nodes } = ledgers;
  const others = nodes.length === 1 ? nodes : nodes.filter((node) => node !== ledger);
  const longestMs = others.reduce((longest, { longestWaitMs }) => Math.max(longest, longestWaitMs), 0);
  return isSlow(longestMs, 'chat') ? MAX_QUEUED_REQUESTS * longestMs : 0;
}

/** The limit of a request starts again at the end of a chat of this run that may have blocked its node or its model. */
function extensionBehindChatMs(ledgers: Ledgers, visit: Visit<HttpRequest>, sentMs: number, limitMs: number): number {
  const nowMs = ledgers.clock.now();
  const mayBlock = ({ request, sentMs: fromMs = nowMs }: Visit): boolean => {
    const isSlowChat = request.kind === 'http' && request.chat !== undefined && nowMs - fromMs >= SLOW_CHAT_MS;
    return isSlowChat && fromMs < sentMs + limitMs;
  };
  const shared = ledgers.sharing(visit.request);
  // Only a chat with a longer limit extends the request. With equal limits, requests to a hanging node would extend each other forever.
  const pending = shared.flatMap(({ visits }) => [...visits]).filter((other) => other !== visit && (other.limitMs ?? 0) > limitMs);
  const answered = shared.flatMap(({ unusual }) => unusual).filter((seen) => seen.failure === undefined && mayBlock(seen));
  // A model may serve one call at a time, whichever node it comes from.
  const wasAheadAtModel = ({ request, failure, sentMs: fromMs }: Seen): boolean =>
    failure === undefined && fromMs < sentMs + SLOW_CHAT_MS && request.kind === 'http' && mayShareProvider(request, visit.request);
  const atModel = visit.request.chat === undefined ? [] : ledgers.all.flatMap(({ unusual }) => unusual.filter(wasAheadAtModel));
  return [...answered, ...atModel].reduce(
    (longest, { endMs }) => Math.max(longest, endMs + limitMs - nowMs),
    pending.some(mayBlock) ? RECHECK_MS : 0,
  );
}

/** Returns how much longer to wait for a request that has reached its time-out. */
export function extensionMs(ledgers: Ledgers, visit: Visit<HttpRequest>, sentMs: number, limitMs: number): number {
  const { request } = visit;
  const { limits, allow } = ledgers.cluster;
  const behindChatMs = extensionBehindChatMs(ledgers, visit, sentMs, limitMs);
  const isChosen = request.step?.timeoutMs !== undefined || TIMEOUT_KEYS.some((key) => isDeclared(limits, key));
  if (request.chat !== undefined || isChosen) return behindChatMs;
  const ledger = ledgers.of(request);
  // The first long chat of an application looks like a hang. A run that watches its nodes can tell them apart later.
  const mayBeFirstChat = allow.includes('spends') && limits.observeMs > 0 && !hasTimedOut(ledger);
  const queueMs = Math.max(longestQueueMs(ledgers, ledger), mayBeFirstChat ? (visit.limitMs ?? 0) : 0);
  // The default limit of a read begins after the queue, but it never gets more time than a chat.
  return Math.max(behindChatMs, Math.min(DEFAULT_CHAT_TIMEOUT_MS, queueMs + limitMs) - (ledgers.clock.now() - sentMs));
}

/** A later response clears the suspicion, because the store or this machine was only slow. */
export const isStoreHanging = (ledgers: Ledgers): boolean =>
  ['sql', 'redis'].some(
    (store) => ledgers.of(store).seen.findLast(({ failure }) => !failure || failure.class === 'store-timeout')?.failure,
  );

function readTimeoutMs({ responseTimes }: Ledgers, request: HttpRequest, scale = 1): number | undefined {
  if (request.effect !== 'read') return undefined;
  return (
    responseTimes.safeTimeoutMs(endpointOf(request), MIN_TIMEOUT_MS.usual * scale) ??
    responseTimes.safeTimeoutMs(ALL_READS, MIN_TIMEOUT_MS.unknownEndpoint * scale)
  );
}

/**
 * Returns a shortened time-out for the headers if the target has timed out before. Undefined means the time-out from the cluster file.
 * Without shortening, one hanging node of 3 behind a balancer would cost the full time-out on every third request.
 */
export function shortenedTimeoutMs(ledgers: Ledgers, request: HttpRequest): number | undefined {
  const { responseTimes } = ledgers;
  const ledger = ledgers.of(request);
  const lost = ledger.unusual.filter((seen) => seen.failure !== undefined && countsAgainstTarget(seen));
  // A spec must not fail because the request of some other check timed out.
  if (request.step !== undefined && (request.step.timeoutMs !== undefined || !lost.some((seen) => seen.request.step))) return undefined;
  const lostChats = lost.filter((seen) => chatOf(seen.request) !== undefined && seen.request.step === undefined);
  // A chat may time out because of its provider. So time-outs of chats do not shorten the time-outs of reads.
  const timeouts = lost.filter((seen) => isTimedOut(seen) && (request.chat !== undefined || !lostChats.includes(seen))).length;
  // If MySQL or Redis hangs, the nodes will hang too. So time-outs are shortened even before a node has timed out.
  const hasHangingStore = isStoreHanging(ledgers);
  if (timeouts === 0 && !hasHangingStore) return undefined;
  const scale = timeouts >= MANY_TIMEOUTS ? 0.5 : 1;
  if (request.chat === undefined) return readTimeoutMs(ledgers, request, scale);
  if (lostChats.length > 0) return responseTimes.safeTimeoutMs(ALL_CHATS, MIN_TIMEOUT_MS.usual * scale);
  // No chat to this target was lost yet. This chat gets its whole latency limit, to show whether chats get lost or are only slow.
  if (request.chat.lateAfterMs === undefined) return undefined;
  const minMs = Math.max(MIN_TIMEOUT_MS.usual, request.chat.lateAfterMs);
  return responseTimes.safeTimeoutMs(ALL_CHATS, minMs) ?? (hasHangingStore ? minMs : undefined);
}

/** True if other probes no longer wait for a request. The wait for a chat or a write is unlimited. */
export function isOverdue(ledgers: Ledgers, request: HttpRequest, waitedMs: number): boolean {
  if (waitedMs < MIN_OVERDUE_MS || request.chat !== undefined) return false;
  const timeoutMs = readTimeoutMs(ledgers, request);
  return timeoutMs !== undefined && (waitedMs >= timeoutMs || hasTimedOut(ledgers.of(request)));
}
