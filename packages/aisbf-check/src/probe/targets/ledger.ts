import type { Cluster } from '../../cluster-file/cluster.js';
import { destinationName, targetName } from '../../model/key.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { isExpensive } from '../../patterns/standstills.js';
import type { LoadMonitor } from './local-machine/load-monitor.js';
import { ResponseTimes } from './response-times.js';

export type Failure = Extract<Outcome, { kind: 'unanswered' }>;

/** A request of this run that is on its target, or about to be sent there. */
export interface Visit<T extends ProbeRequest = ProbeRequest> {
  readonly request: T;
  /** The request keeps others off its node, as far as they would wait for it. */
  readonly isExclusive?: boolean;
  /** The request keeps even those off that seem harmless. */
  readonly isAlone?: boolean;
  /** The request is cheap and hangs, so others no longer wait for it. */
  isOverdue?: true;
  /** Set while the request is on the wire. */
  sentMs?: number | undefined;
  /** The time-out for the headers. */
  limitMs?: number;
}

/** A request that has ended, without its response. */
export interface Seen {
  readonly request: ProbeRequest;
  readonly sentMs: number;
  readonly endMs: number;
  readonly failure: Failure | undefined;
  readonly status: number | undefined;
  /** The time until the headers of the response, or until the failure. */
  readonly waitedMs: number;
  /** Since when no target had responded to anything. It is not before `sentMs`. */
  readonly silentSinceMs: number;
  /** The share of the wait in which this machine had CPU time. */
  readonly unstarvedShare: number;
  /** The chat completed after its latency limit. */
  readonly isLate: boolean;
  /** The load of this run may have caused the failure or delay, so it is not held against the target. */
  readonly isDoubted: boolean;
}

/** What this run knows of one node, balancer or store. Every decision about load is a function over the ledgers. */
export interface Ledger {
  readonly name: string;
  readonly isNode: boolean;
  readonly visits: Set<Visit>;
  /** In the order in which the requests ended. */
  readonly seen: Seen[];
  /** The part of `seen` that failed or was slow. Most decisions read only this, which keeps large runs cheap. */
  readonly unusual: Seen[];
  /** The longest that the node took for a request that a healthy node may be slow to serve (`showsOrdinaryWait`). */
  longestWaitMs: number;
  /** A request failed while no other of this run was on the target. So later failures are not put down to our load either. */
  hasFailedAlone?: true;
  /** The expensive request that the run gave up, if the node has responded to nothing since. */
  stuckOn?: HttpRequest | undefined;
  /** Resolves when the node has worked off what piled up behind our last long request. */
  backlog?: () => Promise<void>;
  /** The side probe that all hanging requests through the balancer share. It resolves to true if it timed out. */
  sideProbe?: Promise<boolean> | undefined;
}

export const chatOf = (request: ProbeRequest): HttpRequest['chat'] => (request.kind === 'http' ? request.chat : undefined);

/** A spec may set a short time-out, which says nothing about its target. */
export const countsAgainstTarget = ({ request, failure, isDoubted }: Seen): boolean =>
  !isDoubted && (failure === undefined || request.step?.timeoutMs === undefined);

export const isTimedOut = (seen: Seen): boolean => seen.failure !== undefined && isTimeout(seen.failure.class) && countsAgainstTarget(seen);

export const hasTimedOut = ({ unusual }: Ledger): boolean => unusual.some(isTimedOut);

/** A model, a listing or the chats of applications explain such a wait. A read with a token may have waited for a slow database instead. */
function showsOrdinaryWait({ request, status = 500, isLate }: Seen): boolean {
  if (request.kind !== 'http' || status >= 500 || isLate) return false;
  if (isExpensive(request)) return status === 200;
  return request.step === undefined && (request.bearer.kind === 'none' || request.health === true);
}

export const BALANCER = destinationName({ kind: 'balancer' });

export class Ledgers {
  readonly #byTarget = new Map<string, Ledger>();
  #lastResponseMs = 0;
  hasLostChat = false;
  /** The last failure to reach Redis, or undefined while Redis is reachable. */
  cacheGone: Outcome | undefined;
  readonly responseTimes = new ResponseTimes();
  /** The requests that wait for their turn, oldest first, each with the function that starts it. */
  readonly waiting = new Map<Visit<HttpRequest>, () => void>();
  /** The exclusive visits. Only these can hold up a cheap request, and reading all the others would slow down a large cluster. */
  readonly holders = new Set<Visit<HttpRequest>>();
  /** For each kind of chat, whether its model is so slow that the nodes must take turns to call it. */
  readonly needsModelAlone = new Map<string, boolean>();
  readonly endedChatKinds = new Set<string>();
  /** The keys of the probes that specs and declared routes need. */
  readonly specProbes = new Set<string>();

  constructor(
    readonly cluster: Cluster,
    readonly clock: Pick<LoadMonitor, 'now' | 'unstarvedMsSince'>,
  ) {}

  of(target: string | ProbeRequest): Ledger {
    const name = typeof target === 'string' ? target : targetName(target);
    const existing = this.#byTarget.get(name);
    if (existing !== undefined) return existing;
    const isNode =
      typeof target !== 'string' && 'to' in target ? target.to.kind === 'node' : this.cluster.nodes.some(({ id }) => id === name);
    const ledger: Ledger = { name, isNode, visits: new Set(), seen: [], unusual: [], longestWaitMs: 0 };
    this.#byTarget.set(name, ledger);
    return ledger;
  }

  get all(): readonly Ledger[] {
    return [...this.#byTarget.values()];
  }

  get nodes(): readonly Ledger[] {
    return this.all.filter(({ isNode }) => isNode);
  }

  /** Returns the ledgers whose requests may meet this one on a node. The balancer may choose any node of this cluster. */
  sharing(request: HttpRequest): readonly Ledger[] {
    if (request.to.kind === 'neighbour') return [this.of(request)];
    return [...(request.to.kind === 'node' ? [this.of(request)] : this.nodes), this.of(BALANCER)];
  }

  /** Notes that a request has ended. One that was not sent says nothing about its target. */
  record(request: ProbeRequest, outcome: Outcome, sentMs: number, { isLate = false, isDoubted = false } = {}): void {
    if (outcome.kind === 'withheld') return;
    const endMs = this.clock.now();
    const http = outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer : undefined;
    const failure = outcome.kind === 'unanswered' ? outcome : undefined;
    const waitedMs = http?.headersMs ?? endMs - sentMs;
    const isUnusual = failure !== undefined || isLate || isDoubted || ('to' in request && isSlow(waitedMs, 'chat'));
    const unstarvedShare = isUnusual && endMs > sentMs ? this.clock.unstarvedMsSince(sentMs) / (endMs - sentMs) : 1;
    const silentSinceMs = Math.max(sentMs, this.#lastResponseMs);
    const seen: Seen = {
      request,
      sentMs,
      endMs,
      failure,
      status: http?.status,
      waitedMs,
      silentSinceMs,
      unstarvedShare,
      isLate,
      isDoubted,
    };
    const ledger = this.of(request);
    ledger.seen.push(seen);
    if (isUnusual) ledger.unusual.push(seen);
    this.hasLostChat ||= chatOf(request) !== undefined && isTimeout(failure?.class ?? '');
    if (showsOrdinaryWait(seen)) ledger.longestWaitMs = Math.max(ledger.longestWaitMs, waitedMs);
    if (failure === undefined) [this.#lastResponseMs, ledger.stuckOn] = [endMs, undefined];
    // A server error may follow a long wait for a store or a provider, so its duration is not a typical response time.
    if (request.kind === 'http' && http !== undefined && http.status < 500) this.responseTimes.record(request, waitedMs);
  }
}
