import type { Cluster } from '../../cluster-file/cluster.js';
import { destinationName, targetName } from '../../model/key.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest, ReadRequest } from '../../model/probe-request.js';
import { needsTokenLookup } from '../../patterns/series.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { withheldOutcome } from '../scheduler/permissions.js';
import { possibleTargetsOf } from '../scheduler/required-locks.js';
import { lookUpOutcome, lookupTargetOf, needsOnlyNode } from './database-lookups.js';
import { ALL_CHATS, ALL_READS, endpointOf, ResponseTimes } from './response-times.js';

/** One of these errors is enough to give up on a target. A refused connection is not listed, because trying again costs no time. */
const UNREACHABLE: ReadonlySet<ErrorClass> = new Set(['connect-timeout', 'unreachable', 'proxy']);
/** A target that never responded is given up after this many time-outs, or after `limits.perNode` time-outs if that is more. */
const MIN_TIMEOUTS_TO_GIVE_UP = 3;
/**
 * A target that has responded before is given up after `all` time-outs in a row. At least `ownFault` of these time-outs must be the
 * target's own fault: the requests needed no store and no provider.
 */
const TIMEOUTS_IN_ROW_TO_GIVE_UP = { all: 12, ownFault: 2 } as const;
/** After this many time-outs a target is known to be unhealthy, so its time-outs are shortened further. */
const MANY_TIMEOUTS = 4;
/** This many slow responses show that a target is slow for every request. More requests would take minutes and add nothing. */
const MIN_RESPONSES_TO_CALL_SLOW = 8;

/** The lower bounds of shortened time-outs. They keep a short pause of a node, the balancer or this machine from causing a time-out. */
const MIN_TIMEOUT_MS = { usual: 2_000, unknownEndpoint: 5_000, hangingTarget: 250 } as const;

class TargetState {
  hasResponded = false;
  timeouts = 0;
  timeoutsInRow = 0;
  ownFaultTimeoutsInRow = 0;
  /** The failure to report instead of sending, once the target is given up. */
  failure: Extract<Outcome, { kind: 'unanswered' }> | undefined;
  hasLostChat = false;
  chatTimeouts = 0;
  hasLostSpecStep = false;
  /** Counts requests other than chats that hung since the last response. It is undefined before the first response. */
  hangsSinceResponse: number | undefined;
  quickestMs = Number.POSITIVE_INFINITY;
  timedResponses = 0;
  wasLastSlow = false;
}

/** Tracks the health of each target, so that a run over a sick cluster ends soon. */
export class TargetHealth {
  readonly #targets = new Map<string, TargetState>();
  readonly #responseTimes = new ResponseTimes();
  readonly #hangingStores = new Set<ReadRequest['kind']>();

  constructor(readonly cluster: Cluster) {}

  record(request: HttpRequest, outcome: Outcome): void {
    const target = targetName(request);
    // A spec may have a short time-out or call a slow endpoint, which must not shorten other waits.
    const isUnansweredUserStep = request.step !== undefined && outcome.kind === 'unanswered';
    if (isUnansweredUserStep && request.step?.timeoutMs !== undefined) return;
    if (isUnansweredUserStep) this.#stateOf(target).hasLostSpecStep = true;
    // Only a node can be blamed for a time-out. Behind a balancer, other nodes may still respond.
    const isNode = request.to.kind === 'node';
    this.recordReachability(target, outcome, isNode && needsOnlyNode(request, this.cluster));
    // The time-out of a chat says nothing about token lookups, because the chat may be waiting for its provider.
    const isEvidenceOfLookup = request.chat === undefined || outcome.kind === 'answered';
    if (isEvidenceOfLookup && needsTokenLookup(request, this.cluster)) {
      this.recordReachability(lookupTargetOf(target), lookUpOutcome(outcome), isNode);
    }
    if (!isUnansweredUserStep) this.#recordTiming(this.#stateOf(target), request, outcome);
  }

  /** @param isOwnFault false if the request may have waited for a store or a provider behind the target */
  recordReachability(target: string, outcome: Outcome, isOwnFault = false): void {
    const state = this.#stateOf(target);
    if (outcome.kind === 'answered') {
      state.hasResponded = true;
      state.timeoutsInRow = 0;
      state.ownFaultTimeoutsInRow = 0;
    }
    if (outcome.kind !== 'unanswered') return;
    if (isTimeout(outcome.class)) {
      state.timeouts++;
      state.timeoutsInRow++;
      if (isOwnFault) state.ownFaultTimeoutsInRow++;
    }
    const maxTimeouts = Math.max(MIN_TIMEOUTS_TO_GIVE_UP, this.cluster.limits.perNode);
    if (UNREACHABLE.has(outcome.class) || state.timeouts >= maxTimeouts) state.failure ??= outcome;
  }

  /** Learns whether MySQL or Redis hangs. A later response clears the mark, because the store or this machine was only slow. */
  recordStore(store: ReadRequest['kind'], outcome: Outcome): void {
    if (outcome.kind === 'answered') this.#hangingStores.delete(store);
    else if (outcome.kind === 'unanswered' && outcome.class === 'store-timeout') this.#hangingStores.add(store);
  }

  recordDuration(request: ProbeRequest, tookMs: number): void {
    const isChat = request.kind === 'http' && request.chat !== undefined;
    const isRedisWatch = request.kind === 'redis' && request.op.name === 'watched';
    if (!isChat && !isRedisWatch) this.#stateOf(targetName(request)).wasLastSlow = isSlow(tookMs, 'response');
  }

  wasLastReadSlow(request: ProbeRequest): boolean {
    return this.#stateOf(targetName(request)).wasLastSlow;
  }

  hasTimedOut(target: string): boolean {
    return this.#stateOf(target).timeouts > 0;
  }

  hasOnlySlowResponses(target: string): boolean {
    const { timedResponses, quickestMs } = this.#stateOf(target);
    return timedResponses >= MIN_RESPONSES_TO_CALL_SLOW && isSlow(quickestMs, 'stalledResponse');
  }

  isAlwaysSlow(target: string): boolean {
    if (!this.hasOnlySlowResponses(target)) return false;
    const { quickestMs } = this.#stateOf(target);
    return [...this.#targets.values()].some(
      (other) => other.timedResponses >= MIN_RESPONSES_TO_CALL_SLOW && isSlow(quickestMs, 'stalledResponse', other.quickestMs),
    );
  }

  /**
   * Returns a skipped outcome for a read or chat to a target that is always slow. Writes and clean-up are always sent. Requests that sample
   * which nodes a balancer uses are also always sent, because a smaller sample could miss a node.
   */
  skipIfSlow({ to, chat, effect, fresh }: HttpRequest): Outcome | undefined {
    const target = destinationName(to);
    const isWrite = chat === undefined && effect !== 'read';
    const samplesBalancer = to.kind === 'balancer' && fresh === true;
    const isAlwaysSent = isWrite || samplesBalancer;
    if (isAlwaysSent || !this.isAlwaysSlow(target)) return undefined;
    const seconds = (this.#stateOf(target).quickestMs / 1000).toFixed(1);
    return withheldOutcome(
      'known-slow',
      `${to.kind === 'balancer' ? 'the balancer' : target} takes ${seconds} s or more for every response`,
    );
  }

  /** Returns the failure to report instead of sending the request, if the run has given up on the target or on the target's token lookups. */
  knownFailure(request: HttpRequest): Outcome | undefined {
    const target = targetName(request);
    const targetFailure = this.knownFailureOf(target);
    if (targetFailure !== undefined || !needsTokenLookup(request, this.cluster)) return targetFailure;
    const lookupFailure = this.knownFailureOf(lookupTargetOf(target));
    if (lookupFailure !== undefined || request.to.kind !== 'balancer') return lookupFailure;
    // A request through the balancer is pointless only if the lookups of every node were given up.
    const nodeFailures = possibleTargetsOf(request, this.cluster).map((node) => this.knownFailureOf(lookupTargetOf(node)));
    return nodeFailures.includes(undefined) ? undefined : nodeFailures[0];
  }

  /** Returns the failure of a target that was given up, or undefined if it is still worth probing. */
  knownFailureOf(target: string): Outcome | undefined {
    const { failure, hasResponded, timeoutsInRow, ownFaultTimeoutsInRow } = this.#stateOf(target);
    const hasStopped = timeoutsInRow >= TIMEOUTS_IN_ROW_TO_GIVE_UP.all && ownFaultTimeoutsInRow >= TIMEOUTS_IN_ROW_TO_GIVE_UP.ownFault;
    if (failure === undefined || (hasResponded && !hasStopped)) return undefined;
    // A proxy's error already says what is unreachable and what to do.
    return failure.class === 'proxy' ? failure : { ...failure, message: `known unreachable, not probed again: ${failure.message}` };
  }

  /**
   * Returns a shortened time-out for the headers if the target has timed out before. Undefined means the time-out from the cluster file.
   * Without shortening, one hanging node of 3 behind a balancer would cost the full time-out on every third request.
   */
  headersTimeoutMs(request: HttpRequest): number | undefined {
    const state = this.#stateOf(targetName(request));
    // A spec must not fail because the request of some other check timed out.
    if (request.step !== undefined && !state.hasLostSpecStep) return undefined;
    // A chat may time out because of its provider. So time-outs of chats do not shorten the time-outs of reads.
    const relevantTimeouts = state.timeouts - (request.chat === undefined ? state.chatTimeouts : 0);
    // If MySQL or Redis hangs, the nodes will hang too. So time-outs are shortened even before a node has timed out.
    const isStoreHanging = this.#hangingStores.size > 0;
    if (relevantTimeouts <= 0 && !isStoreHanging) return undefined;
    const keepsHanging = (state.hangsSinceResponse ?? 0) >= MANY_TIMEOUTS;
    if (keepsHanging) {
      const minMs = request.effect === 'read' ? MIN_TIMEOUT_MS.hangingTarget : MIN_TIMEOUT_MS.usual;
      return this.#responseTimes.shortTimeoutMs(request, minMs) ?? request.chat?.lateAfterMs;
    }
    const scale = relevantTimeouts >= MANY_TIMEOUTS ? 0.5 : 1;
    if (request.chat === undefined) return this.#readTimeoutMs(request, scale);
    if (state.hasLostChat) return this.#responseTimes.safeTimeoutMs(ALL_CHATS, MIN_TIMEOUT_MS.usual * scale);
    // No chat to this target was lost yet. This chat gets its whole latency limit, to show whether chats get lost or are only slow.
    if (request.chat.lateAfterMs === undefined) return undefined;
    const minMs = Math.max(MIN_TIMEOUT_MS.usual, request.chat.lateAfterMs);
    return this.#responseTimes.safeTimeoutMs(ALL_CHATS, minMs) ?? (isStoreHanging ? minMs : undefined);
  }

  /** Returns how many milliseconds other probes wait for this request. The wait for a chat or a write is unlimited. */
  overdueAfterMs(request: HttpRequest): number {
    const timeoutMs = request.chat === undefined ? this.#readTimeoutMs(request) : undefined;
    if (timeoutMs === undefined) return Number.POSITIVE_INFINITY;
    return this.hasTimedOut(targetName(request)) ? MIN_TIMEOUT_MS.hangingTarget : timeoutMs;
  }

  #readTimeoutMs(request: HttpRequest, scale = 1): number | undefined {
    if (request.effect !== 'read') return undefined;
    return (
      this.#responseTimes.safeTimeoutMs(endpointOf(request), MIN_TIMEOUT_MS.usual * scale) ??
      this.#responseTimes.safeTimeoutMs(ALL_READS, MIN_TIMEOUT_MS.unknownEndpoint * scale)
    );
  }

  #recordTiming(state: TargetState, request: HttpRequest, outcome: Outcome): void {
    const isChat = request.chat !== undefined;
    if (outcome.kind === 'unanswered' && isChat) {
      state.hasLostChat = true;
      if (isTimeout(outcome.class)) state.chatTimeouts++;
    } else if (outcome.kind === 'unanswered' && outcome.class === 'headers-timeout' && state.hangsSinceResponse !== undefined) {
      state.hangsSinceResponse++;
    }
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return;
    state.hangsSinceResponse = 0;
    const { headersMs, status } = outcome.answer;
    // A server error may follow a long wait for a store or a provider, so its duration is not a typical response time.
    if (status < 500) this.#responseTimes.record(request, headersMs);
    // Requests on a new connection are left out, because connecting alone may be slow.
    const isComparableRead = !isChat && request.fresh !== true && request.step === undefined;
    const goesToOtherCluster = request.to.kind === 'neighbour';
    if (!isComparableRead || goesToOtherCluster) return;
    state.quickestMs = Math.min(state.quickestMs, headersMs);
    state.timedResponses++;
  }

  #stateOf(target: string): TargetState {
    const existing = this.#targets.get(target);
    if (existing) return existing;
    const state = new TargetState();
    this.#targets.set(target, state);
    return state;
  }
}
