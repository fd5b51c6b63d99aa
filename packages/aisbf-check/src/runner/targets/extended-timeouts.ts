import { DEFAULT_CHAT_TIMEOUT_MS, isDeclared, TIMEOUT_KEYS } from '../../cluster-file/timeouts.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { MAX_QUEUED_REQUESTS, SLOW_CHAT_MS } from '../../patterns/standstills.js';
import { mayShareProvider } from '../scheduler/model-turns.js';
import { type ActiveRequest, type EndedRequest, gotResponse, hasTimedOut, isChat, type Ledger, type Ledgers } from './ledger.js';

// Extends the time-out of a request that may only be waiting in a queue. An AISBF node may serve nothing else during a chat, so a read can
// wait for many seconds on a healthy node. A ledger is the run's log of its requests to one target.

/** A request behind a pending chat checks this often whether that chat has ended. */
const RECHECK_MS = 500;
/** A chat that was sent up to this much later (1 s) may still have reached the model first. */
const MAX_OVERTAKING_MS = SLOW_CHAT_MS;

/**
 * Returns how much longer to wait for a request that has reached its time-out, or 0 to give it up.
 * @example A read has waited its 11 s, and another node has needed 6 s for a response. The read gets 4 × 6 s = 24 s more.
 */
export function extensionMs(ledgers: Ledgers, active: ActiveRequest<HttpRequest>, sentMs: number, reachedTimeoutMs: number): number {
  const { request } = active;
  const behindChatsOfRunMs = extensionBehindChatsMs(ledgers, active, sentMs, reachedTimeoutMs);
  // A request that is no chat also gets time for the chats of applications, unless the user has chosen its time-out.
  if (request.chat !== undefined || hasUserSetTimeout(ledgers, request)) return behindChatsOfRunMs;
  // The time-out of the read begins after the queue, but a read never gets more time than a chat.
  const allowedMs = Math.min(DEFAULT_CHAT_TIMEOUT_MS, timeForApplicationsMs(ledgers, active) + reachedTimeoutMs);
  const waitedMs = ledgers.clock.now() - sentMs;
  return Math.max(behindChatsOfRunMs, allowedMs - waitedMs);
}

function hasUserSetTimeout({ cluster }: Ledgers, request: HttpRequest): boolean {
  const isSetInSpec = request.step?.timeoutMs !== undefined;
  return isSetInSpec || TIMEOUT_KEYS.some((key) => isDeclared(cluster.limits, key));
}

/** Returns how long a read may have to queue behind the chats of applications. */
function timeForApplicationsMs(ledgers: Ledgers, active: ActiveRequest<HttpRequest>): number {
  const { limits, allow } = ledgers.cluster;
  const ledger = ledgers.of(active.request);
  // An application's long chat looks like a hang. A run that may send paid chats (`spends`) can tell the two apart by observing its nodes.
  const observesNodes = allow.includes('spends') && limits.observeMs > 0;
  // Such a run waits twice as long, until the target has timed out once.
  const waitsTwice = observesNodes && !hasTimedOut(ledger);
  const secondTimeoutMs = waitsTwice ? (active.headersTimeoutMs ?? 0) : 0;
  return Math.max(longestQueueMs(ledgers, ledger), secondTimeoutMs);
}

/**
 * Estimates how long a read may queue on a healthy node of this cluster: behind 4 requests (`MAX_QUEUED_REQUESTS`) that are as slow as the
 * slowest seen. If there are other nodes, they are the measure, so that a slow node does not excuse itself.
 * @example
 * The longest wait on the other nodes was 6 s, so the result is 24 s. If it was under 1 s, the cluster is idle, and the result is 0.
 */
export function longestQueueMs(ledgers: Ledgers, ledger: Ledger): number {
  const { nodes } = ledgers;
  const others = nodes.length === 1 ? nodes : nodes.filter((node) => node !== ledger);
  const longestMs = others.reduce((longest, { longestWaitMs }) => Math.max(longest, longestWaitMs), 0);
  return isSlow(longestMs, 'chat') ? MAX_QUEUED_REQUESTS * longestMs : 0;
}

/**
 * Starts the time-out again at the end of each chat of this run that may have blocked the request, on its node or at its model.
 * @example
 * A read with a time-out of 11 s was sent to `aisbf-1` together with a chat. When the chat completes after 13 s, the read has 11 s left.
 */
function extensionBehindChatsMs(ledgers: Ledgers, waiting: ActiveRequest<HttpRequest>, sentMs: number, reachedTimeoutMs: number): number {
  const nowMs = ledgers.clock.now();
  const isChatThatMayBlock = (other: ActiveRequest): boolean => {
    if (!isChat(other) || other.sentMs === undefined) return false;
    const isOldEnoughToBeSlow = nowMs - other.sentMs >= SLOW_CHAT_MS;
    const wasSentBeforeTimeout = other.sentMs < sentMs + reachedTimeoutMs;
    return isOldEnoughToBeSlow && wasSentBeforeTimeout;
  };
  const sameNode = ledgers.sharingNodeWith(waiting.request);
  const isBehindPendingChat = pendingWithLongerTimeout(sameNode, waiting, reachedTimeoutMs).some(isChatThatMayBlock);
  const endedOnNode = sameNode.flatMap(slowResponsesOf).filter(isChatThatMayBlock);
  const endedAhead = [...endedOnNode, ...chatsAheadAtModel(ledgers, waiting.request, sentMs)];
  const timesLeftMs = endedAhead.map(({ endMs }) => endMs + reachedTimeoutMs - nowMs);
  return timesLeftMs.reduce((longest, ms) => Math.max(longest, ms), isBehindPendingChat ? RECHECK_MS : 0);
}

/** If an equal time-out were enough, requests to a hanging node would extend each other forever. */
function pendingWithLongerTimeout(sameNode: readonly Ledger[], waiting: ActiveRequest, timeoutMs: number): readonly ActiveRequest[] {
  const pending = sameNode.flatMap((ledger) => [...ledger.active]);
  return pending.filter((other) => other !== waiting && (other.headersTimeoutMs ?? 0) > timeoutMs);
}

/** Returns the ended chats that this chat may have waited for, because a model may serve one call at a time, from whichever node. */
function chatsAheadAtModel(ledgers: Ledgers, request: HttpRequest, sentMs: number): readonly EndedRequest[] {
  if (request.chat === undefined) return [];
  const mayHaveBeenAhead = (other: EndedRequest): boolean => {
    const mayHaveArrivedFirst = other.sentMs < sentMs + MAX_OVERTAKING_MS;
    const mayCallSameModel = other.request.kind === 'http' && mayShareProvider(other.request, request);
    return mayHaveArrivedFirst && mayCallSameModel;
  };
  return ledgers.all.flatMap(slowResponsesOf).filter(mayHaveBeenAhead);
}

const slowResponsesOf = ({ failedOrSlow }: Ledger): readonly EndedRequest[] => failedOrSlow.filter(gotResponse);
