import type { Cluster } from '../../cluster-file/cluster.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest, TlsRequest } from '../../model/probe-request.js';
import { needsTokenLookup } from '../../patterns/series.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { MIN_WAITS_IF_BUSY } from '../../patterns/slowness.js';
import { countSeparateIncidents } from '../../patterns/time-spans.js';
import { withheldOutcome } from '../scheduler/permissions.js';
import { countsAgainstTarget, isTimedOut, type Ledger, type Ledgers, type Seen } from './ledger.js';
import { isStoreHanging, longestQueueMs } from './shortened-timeouts.js';

// Decides whether a target is still worth a request, so that a run over a sick cluster ends soon.

/** One of these errors is enough to give up on a target. A refused connection is not listed, because trying again costs no time. */
const UNREACHABLE: ReadonlySet<ErrorClass | undefined> = new Set(['connect-timeout', 'unreachable', 'proxy'] as const);
/** A target that never responded is given up after this many time-outs, or after `limits.perNode` time-outs if that is more. */
const MIN_TIMEOUTS_TO_GIVE_UP = 3;
/**
 * A target that has responded before is given up after `all` time-outs in a row. At least `ownFault` of these time-outs must be the
 * target's own fault: the requests needed no store and no provider.
 */
const TIMEOUTS_IN_ROW_TO_GIVE_UP = { all: 12, ownFault: 2 } as const;
/** This many slow responses show that a target is slow for every request. More requests would take minutes and add nothing. */
const MIN_RESPONSES_TO_CALL_SLOW = 8;

/** Returns the failure to report in place of further requests, if those that were seen show that they are pointless. */
function failureAfter({ limits }: Cluster, seen: readonly Seen[], isOwnFault: (request: ProbeRequest) => boolean): Outcome | undefined {
  const maxTimeouts = Math.max(MIN_TIMEOUTS_TO_GIVE_UP, limits.perNode);
  const { failure } = seen.find((one) => UNREACHABLE.has(one.failure?.class)) ?? seen.filter(isTimedOut)[maxTimeouts - 1] ?? {};
  const lastResponse = seen.findLastIndex((one) => one.failure === undefined);
  const inRow = seen.slice(lastResponse + 1).filter(isTimedOut);
  const ownFaults = inRow.filter(({ request }) => isOwnFault(request));
  const hasStopped = inRow.length >= TIMEOUTS_IN_ROW_TO_GIVE_UP.all && ownFaults.length >= TIMEOUTS_IN_ROW_TO_GIVE_UP.ownFault;
  if (failure === undefined || (lastResponse >= 0 && !hasStopped)) return undefined;
  // A proxy's error already says what is unreachable and what to do.
  return failure.class === 'proxy' ? failure : { ...failure, message: `${failure.message} (known unreachable, not probed again)` };
}

function needsOnlyNode(request: ProbeRequest, cluster: Cluster): boolean {
  if (request.kind !== 'http' || request.method !== 'GET' || request.step !== undefined || request.jar !== undefined) return false;
  return request.needsCache !== true && !needsTokenLookup(request, cluster);
}

/** Returns the failure to report instead of sending the request, if the run has given up on the target. */
export function knownFailure(ledgers: Ledgers, request: HttpRequest | TlsRequest): Outcome | undefined {
  const { cluster } = ledgers;
  const ledger = ledgers.of(request);
  if (!ledger.unusual.some(({ failure }) => failure !== undefined)) return undefined;
  // Only a node can be blamed for a time-out. Behind a balancer, other nodes may still respond.
  return failureAfter(cluster, ledger.seen.filter(countsAgainstTarget), (sent) => ledger.isNode && needsOnlyNode(sent, cluster));
}

/** Requests on a new connection are left out, because connecting alone may be slow. */
const isComparableRead = ({ request, status }: Seen): boolean =>
  status !== undefined && request.kind === 'http' && !(request.chat || request.fresh || request.step) && request.to.kind !== 'neighbour';

/** Returns undefined if too few reads were timed. */
function quickestMsOf({ seen }: Ledger): number | undefined {
  const reads = seen.filter(isComparableRead);
  return reads.length < MIN_RESPONSES_TO_CALL_SLOW ? undefined : reads.reduce((least, { waitedMs }) => Math.min(least, waitedMs), Infinity);
}

export const hasOnlySlowResponses = (ledger: Ledger): boolean =>
  ledger.unusual.length >= MIN_RESPONSES_TO_CALL_SLOW && isSlow(quickestMsOf(ledger) ?? 0, 'stalledResponse');

export function isAlwaysSlow(ledgers: Ledgers, ledger: Ledger): boolean {
  if (!hasOnlySlowResponses(ledger)) return false;
  const quickestMs = quickestMsOf(ledger) ?? 0;
  // On a busy cluster a whole burst may wait in one queue. Only many waits in a row tell a slow node from that.
  const reads = ledger.seen.filter(isComparableRead).map(({ sentMs, endMs }) => ({ fromMs: sentMs, toMs: endMs }));
  if (quickestMs <= longestQueueMs(ledgers, ledger) && countSeparateIncidents(reads) < MIN_WAITS_IF_BUSY) return false;
  return ledgers.all.some((other) => isSlow(quickestMs, 'stalledResponse', quickestMsOf(other) ?? quickestMs));
}

/**
 * Returns a skipped outcome for a read or chat to a target that is always slow. Writes and clean-up are always sent. Requests that sample
 * which nodes a balancer uses are also always sent, because a smaller sample could miss a node.
 */
export function skipIfSlow(ledgers: Ledgers, request: HttpRequest): Outcome | undefined {
  const { to, chat, effect, fresh } = request;
  const ledger = ledgers.of(request);
  const isAlwaysSent = (chat === undefined && effect !== 'read') || (to.kind === 'balancer' && fresh === true);
  if (isAlwaysSent || !isAlwaysSlow(ledgers, ledger)) return undefined;
  const seconds = ((quickestMsOf(ledger) ?? 0) / 1000).toFixed(1);
  return withheldOutcome(
    'known-slow',
    `${to.kind === 'balancer' ? 'the balancer' : ledger.name} takes ${seconds} s or more for every response`,
  );
}

/**
 * Skips a request to a node that is stuck on a request of this run, if a store hangs or another node waits for the same provider. Its
 * time-out would accuse the node or the balancer.
 */
export function skipIfStuck(ledgers: Ledgers, request: HttpRequest): Outcome | undefined {
  if (request.step !== undefined || (request.chat === undefined && request.effect !== 'read')) return undefined;
  const silentNodes = request.to.kind === 'balancer' ? ledgers.nodes.filter(({ seen }) => seen.slice(-1).some(isTimedOut)) : [];
  if (2 * silentNodes.length > ledgers.cluster.nodes.length && isStoreHanging(ledgers))
    return withheldOutcome('waited-too-long', 'a store hangs, and most nodes behind the balancer have stopped responding');
  const providersOf = ({ stuckOn }: Ledger): readonly string[] => (stuckOn?.to.kind === 'node' && stuckOn.chat?.providers) || [];
  const hasCompany = (node: Ledger): boolean =>
    providersOf(node).some((provider) => ledgers.nodes.some((other) => other !== node && providersOf(other).includes(provider)));
  const stuck = ledgers.sharing(request).find((node) => node.stuckOn !== undefined && (isStoreHanging(ledgers) || hasCompany(node)));
  return stuck && withheldOutcome('waited-too-long', `${stuck.name} is still busy with a request that this run gave up`);
}
