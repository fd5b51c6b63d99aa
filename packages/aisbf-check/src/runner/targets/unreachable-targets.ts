import { takeRightWhile } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest, TlsRequest } from '../../model/probe-request.js';
import { needsTokenLookup } from '../../patterns/series.js';
import { countsAgainstTarget, type EndedRequest, type Failure, gotResponse, isTimedOut, type Ledgers } from './ledger.js';

// A circuit breaker: the run stops calling a node or balancer that does not respond, so that it need not wait for every time-out.
// A ledger is the run's log of its requests to one target.

/** One of these errors is enough to give up on a target that never responded. A refused connection is not, because trying is quick. */
const UNREACHABLE: ReadonlySet<ErrorClass | undefined> = new Set(['connect-timeout', 'unreachable', 'proxy'] as const);
/** A target that never responded is given up after this many time-outs, or after `limits.perNode` (its concurrency) if that is more. */
const MIN_TIMEOUTS_TO_GIVE_UP = 3;
/** A node that has responded before is given up after this many time-outs in a row. */
const MIN_TIMEOUTS_IN_ROW = 12;
/** This many of those time-outs must be the node's own fault: their requests needed no store and no provider. */
const MIN_TIMEOUTS_OF_NODE_ITSELF = 2;

/**
 * Decides whether the run has given up on the target. If so, it returns an earlier failure, to report instead of sending the request.
 * @example
 * `aisbf-2` has never responded, and `limits.perNode` is 4. It is given up after 4 time-outs, or after one `connect-timeout`.
 * If it had responded before, it would take 12 time-outs in a row, 2 of them of requests that need only the node.
 */
export function knownFailure(ledgers: Ledgers, request: HttpRequest | TlsRequest): Outcome | undefined {
  const { cluster } = ledgers;
  const ledger = ledgers.of(request);
  const hasAlwaysResponded = ledger.failedOrSlow.every(gotResponse);
  if (hasAlwaysResponded) return undefined;
  // This leaves out the failures that the run itself may have caused.
  const history = ledger.ended.filter(countsAgainstTarget);
  const hasNeverResponded = !history.some(gotResponse);
  // A balancer that has once responded is never given up, because some of its nodes may still respond.
  const hasNodeStopped = ledger.isNode && hasStoppedResponding(history, cluster);
  const isSilent = hasNeverResponded || hasNodeStopped;
  const failure = isSilent ? decisiveFailure(history, cluster) : undefined;
  if (failure === undefined) return undefined;
  // The error of this tool's own HTTP proxy already says what is unreachable and what to do.
  return failure.class === 'proxy' ? failure : { ...failure, message: `${failure.message} (known unreachable, not probed again)` };
}

/** Returns the failure with which a silent target is given up, or undefined if it has not failed often enough yet. */
function decisiveFailure(history: readonly EndedRequest[], { limits }: Cluster): Failure | undefined {
  const unreachable = history.find(({ failure }) => UNREACHABLE.has(failure?.class));
  if (unreachable !== undefined) return unreachable.failure;
  const timeoutsNeeded = Math.max(MIN_TIMEOUTS_TO_GIVE_UP, limits.perNode);
  const timeouts = history.filter(isTimedOut);
  return timeouts[timeoutsNeeded - 1]?.failure;
}

/**
 * Decides whether a node that used to respond has stopped.
 * @example 12 time-outs of `GET /` in a row show that. 20 time-outs of chats do not, because a provider or a store may be what hangs.
 */
function hasStoppedResponding(history: readonly EndedRequest[], cluster: Cluster): boolean {
  const sinceLastResponse = takeRightWhile(history, (ended) => !gotResponse(ended));
  const timeouts = sinceLastResponse.filter(isTimedOut);
  const timeoutsOfNodeItself = timeouts.filter(({ request }) => needsOnlyNode(request, cluster));
  return timeouts.length >= MIN_TIMEOUTS_IN_ROW && timeoutsOfNodeItself.length >= MIN_TIMEOUTS_OF_NODE_ITSELF;
}

/** True if a node can serve the request without MySQL, Redis or a provider. */
function needsOnlyNode(request: ProbeRequest, cluster: Cluster): boolean {
  if (request.kind !== 'http' || request.method !== 'GET') return false;
  // It is unknown what the request of a user's spec needs.
  if (request.step !== undefined) return false;
  const hasDashboardSession = request.jar !== undefined;
  const needsMysql = hasDashboardSession || needsTokenLookup(request, cluster);
  const needsRedis = request.needsCache === true;
  return !needsMysql && !needsRedis;
}
