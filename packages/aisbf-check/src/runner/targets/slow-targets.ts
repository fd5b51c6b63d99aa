import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { MIN_WAITS_IF_BUSY } from '../../patterns/slowness.js';
import { countSeparateIncidents } from '../../patterns/time-spans.js';
import { withheldOutcome } from '../scheduler/permissions.js';
import { longestQueueMs } from './extended-timeouts.js';
import type { EndedRequest, Ledger, Ledgers } from './ledger.js';

// Stops probing a node or balancer that takes 2 s or more (the threshold `stalledResponse`) for every response. More requests would take
// minutes and add nothing. A ledger is the run's log of its requests to one target.

/** This many slow responses show that a target is slow for every request. */
const MIN_RESPONSES_TO_CALL_SLOW = 8;

/**
 * Returns a skipped outcome for a read or chat to a target that is always slow.
 * @example
 * `aisbf-2` took 5 s for each of 8 reads, and `aisbf-1` 20 ms. The next read gets "aisbf-2 takes 5.0 s or more for every response".
 */
export function skipIfSlow(ledgers: Ledgers, request: HttpRequest): Outcome | undefined {
  const ledger = ledgers.of(request);
  if (isAlwaysSent(request) || !isAlwaysSlow(ledgers, ledger)) return undefined;
  const name = request.to.kind === 'balancer' ? 'the balancer' : ledger.name;
  const seconds = (quickestReadMs(ledger) ?? 0) / 1000;
  return withheldOutcome('known-slow', `${name} takes ${seconds.toFixed(1)} s or more for every response`);
}

function isAlwaysSent({ to, chat, effect, fresh }: HttpRequest): boolean {
  // A write may be the clean-up of an earlier one.
  const isWrite = chat === undefined && effect !== 'read';
  // Requests on new connections (`fresh`) sample which nodes the balancer uses, and a smaller sample could miss a node.
  const samplesBalancer = to.kind === 'balancer' && fresh === true;
  return isWrite || samplesBalancer;
}

/**
 * Decides whether a target is slow by itself, and not because the whole cluster is busy.
 * @example The quickest of 8 reads took 5 s on `aisbf-2`. The result is true if that of `aisbf-1` took 20 ms, and false if it took 4 s.
 */
export function isAlwaysSlow(ledgers: Ledgers, ledger: Ledger): boolean {
  if (!hasOnlySlowResponses(ledger)) return false;
  const quickestMs = quickestReadMs(ledger) ?? 0;
  if (mayHaveQueued(ledgers, ledger, quickestMs)) return false;
  const isMuchQuicker = (other: Ledger): boolean => {
    const otherMs = quickestReadMs(other);
    // With `otherMs`, `isSlow` also demands 5 times that duration.
    return otherMs !== undefined && isSlow(quickestMs, 'stalledResponse', otherMs);
  };
  return ledgers.all.some(isMuchQuicker);
}

/** On a busy cluster, reads may be slow only because they queue behind the chats of applications. */
function mayHaveQueued(ledgers: Ledgers, ledger: Ledger, quickestMs: number): boolean {
  if (quickestMs > longestQueueMs(ledgers, ledger)) return false;
  // Reads that overlap wait in one queue, and count once. Meeting a queue on 20 separate occasions (`MIN_WAITS_IF_BUSY`) is no coincidence.
  const reads = ledger.ended.filter(isComparableRead);
  const waits = reads.map(({ sentMs, endMs }) => ({ fromMs: sentMs, toMs: endMs }));
  return countSeparateIncidents(waits) < MIN_WAITS_IF_BUSY;
}

export function hasOnlySlowResponses(ledger: Ledger): boolean {
  // This saves searching all the requests of a healthy target.
  if (ledger.failedOrSlow.length < MIN_RESPONSES_TO_CALL_SLOW) return false;
  return isSlow(quickestReadMs(ledger) ?? 0, 'stalledResponse');
}

/** Returns undefined if too few reads were timed. */
function quickestReadMs({ ended }: Ledger): number | undefined {
  const reads = ended.filter(isComparableRead);
  if (reads.length < MIN_RESPONSES_TO_CALL_SLOW) return undefined;
  return reads.reduce((least, { waitedMs }) => Math.min(least, waitedMs), Number.POSITIVE_INFINITY);
}

/** True for an HTTP response from this cluster that a healthy target gives at once. */
function isComparableRead({ request, status }: EndedRequest): boolean {
  if (request.kind !== 'http' || status === undefined) return false;
  const goesToOtherCluster = request.to.kind === 'neighbour';
  if (goesToOtherCluster) return false;
  // A chat waits for its model, and the step of a user's spec may request anything.
  if (request.chat !== undefined || request.step !== undefined) return false;
  // On a new connection, connecting alone may be slow.
  return request.fresh !== true;
}
