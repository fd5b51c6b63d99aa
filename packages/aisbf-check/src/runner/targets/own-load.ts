import { wasGivenUp } from '../../contracts/given-up.js';
import { wasConnectionDropped } from '../../model/lost-connection.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isExpensive, SLOW_CHAT_MS } from '../../patterns/standstills.js';
import { mayShareProvider } from '../scheduler/model-turns.js';
import type { ActiveRequest, EndedRequest, Ledgers } from './ledger.js';

// Decides whether this run delayed its own request, so that the cluster is not accused of it. An AISBF node has one event loop, which an
// expensive request (a chat, a model listing or a login) can block for seconds. A ledger is the run's log of its requests to one target.

/** Another request explains a long wait only if both were in flight together for more than this time, which is 1 s. */
const MIN_OVERLAP_MS = SLOW_CHAT_MS;
/** This overlap is enough if any will do. Times are rounded, so two requests that seem less than 1 ms apart may have overlapped. */
const ANY_OVERLAP_MS = -1;
/** With these statuses, a gateway says that it has stopped waiting for the node. */
const GATEWAY_GAVE_UP: ReadonlySet<number | undefined> = new Set([502, 504]);

/** A request that has just failed. */
interface FailedRequest {
  readonly request: HttpRequest;
  readonly sentMs: number;
  readonly endMs: number;
  /** `closed` is a reused connection that the other side dropped. The other two mean that this tool, or a gateway, stopped waiting. */
  readonly how: 'closed' | 'timed-out' | 'gateway-gave-up';
}

/** Another request of this run. It has no `endMs` while it is in flight, and no `sentMs` before it is sent. */
type OtherRequest = ActiveRequest & Partial<Pick<EndedRequest, 'endMs' | 'failure' | 'status'>>;

/**
 * Decides whether other requests of this run may have made a request fail. Call it as soon as the request has ended. It also notes in the
 * ledger when a target times out without our help.
 * @example
 * `GET /` on `aisbf-1` times out while our `GET /api/models` is pending there: true. Beside our `GET /health`, which is cheap: false.
 */
export function hasFailedUnderOwnLoad(ledgers: Ledgers, active: ActiveRequest<HttpRequest>, outcome: Outcome, sentMs: number): boolean {
  const { request } = active;
  const how = failureThatLoadCanCause(request, outcome);
  if (how === undefined) return false;
  const failed: FailedRequest = { request, sentMs, endMs: ledgers.clock.now(), how };
  const others = otherRequestsOnSameNode(ledgers, active);
  const wasDelayedByUs = others.some((other) => mayHaveBeenAhead(other, failed) && hasOverlappedEnough(other, failed));
  if (how === 'closed') return wasDelayedByUs;
  // The request has timed out. A target that has once done so without our load is unhealthy, so none of its later time-outs is excused.
  const ledger = ledgers.of(request);
  if (!wasDelayedByUs) ledger.hasTimedOutWithoutOurLoad = true;
  return ledger.hasTimedOutWithoutOurLoad !== true;
}

function failureThatLoadCanCause(request: HttpRequest, outcome: Outcome): FailedRequest['how'] | undefined {
  // A node that was blocked closes a kept-alive connection as idle, although a request is waiting on it. `fresh` means a new connection.
  if (wasConnectionDropped(outcome) && request.fresh !== true) return 'closed';
  if (!wasGivenUp(request, outcome)) return undefined;
  return outcome.kind === 'unanswered' ? 'timed-out' : 'gateway-gave-up';
}

/** A request that has ended can have blocked the node only if it failed or was slow. */
function otherRequestsOnSameNode(ledgers: Ledgers, own: ActiveRequest<HttpRequest>): readonly OtherRequest[] {
  const sameNode = ledgers.sharingNodeWith(own.request);
  const active = sameNode.flatMap((ledger) => [...ledger.active]);
  const ended = sameNode.flatMap((ledger) => ledger.failedOrSlow);
  return [...active.filter((other) => other !== own), ...ended];
}

/**
 * Decides whether the node may have worked on the other request while the failed one waited.
 * @example
 * A read timed out. A pending chat may have been ahead of it. Another read that hangs too was not, because both wait for the same thing.
 */
function mayHaveBeenAhead(other: OtherRequest, failed: FailedRequest): boolean {
  // For a dropped connection, any request that waited at the same time shows that the node was blocked.
  if (failed.how === 'closed') return true;
  const gotResponse = other.endMs !== undefined && other.failure === undefined;
  const wasServed = gotResponse && !GATEWAY_GAVE_UP.has(other.status);
  // The node spent time on a slow request that it served.
  if (wasServed) return true;
  // The other request is still pending, or has failed too. It can have blocked the node only if it is expensive.
  if (!isExpensive(other.request)) return false;
  if (failed.request.chat === undefined) return true;
  // For a chat, the other must have been sent earlier. Otherwise chats that hang together would all excuse each other.
  return other.sentMs !== undefined && other.sentMs < failed.sentMs;
}

/**
 * Decides whether the two requests were in flight together for long enough to explain the failure.
 * @example A chat timed out after 60 s. A chat that was in flight for its first 50 s explains that, but one that took 3 s does not.
 */
function hasOverlappedEnough(other: OtherRequest, failed: FailedRequest): boolean {
  if (other.sentMs === undefined) return false;
  const overlapMs = (other.endMs ?? failed.endMs) - Math.max(other.sentMs, examinedFromMs(failed));
  // Only a node that was blocked for a while explains a dropped connection.
  if (failed.how === 'closed') return overlapMs > MIN_OVERLAP_MS;
  const isWaitTooShortForMinOverlap = failed.endMs - failed.sentMs < 2 * MIN_OVERLAP_MS;
  return overlapMs > (isWaitTooShortForMinOverlap ? ANY_OVERLAP_MS : MIN_OVERLAP_MS);
}

/** A chat's time-out is extended to make up for the chats that end ahead of it. So its early wait, taken as the first half, is ignored. */
function examinedFromMs({ request, sentMs, endMs, how }: FailedRequest): number {
  const isChatTimeout = request.chat !== undefined && how === 'timed-out';
  return isChatTimeout ? (sentMs + endMs) / 2 : sentMs;
}

/**
 * Decides whether a chat that exceeded its latency limit may have queued at its model behind another chat of this run. A model may serve
 * one call at a time, whichever node it comes from.
 * @example Two chats over `alpha` start together, with a limit of 5 s. One takes 4 s on `aisbf-1`, so the 8 s on `aisbf-2` are excused.
 */
export function hasWaitedAtModel(ledgers: Ledgers, request: HttpRequest, sentMs: number): boolean {
  const wasAhead = (other: EndedRequest): boolean => {
    if (other.request.kind !== 'http' || other.failure !== undefined) return false;
    // If the other chat exceeded its limit without waiting for one of ours, the model is too slow even for one call.
    const showsSlowModel = other.isLate && !other.mayBeCausedByRun;
    if (showsSlowModel) return false;
    const hasOverlapped = other.endMs > sentMs + MIN_OVERLAP_MS;
    return hasOverlapped && mayShareProvider(other.request, request);
  };
  return ledgers.all.some(({ failedOrSlow }) => failedOrSlow.some(wasAhead));
}
