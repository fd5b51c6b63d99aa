import { destinationName } from '../../model/key.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest, ReadRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { MIN_SLOW_RESPONSES } from '../../patterns/slowness.js';
import { CommonDelay } from '../targets/common-delay.js';
import type { LoadMonitor } from '../targets/local-machine/load-monitor.js';
import type { TargetHealth } from '../targets/target-health.js';
import { isExpensive } from './node-turns.js';
import { withheldOutcome } from './permissions.js';

/** A healthy full run takes about 20 s, so a run that loses this much time to stalls is about 45 s old. */
const MAX_STALLED_MS = 25_000;
/** Nothing is skipped in a run that is younger than this. */
const MIN_RUN_MS = 45_000;
/** A run may observe the cluster for a set period. Nothing is skipped until this long after that period. */
const MIN_MS_BEYOND_OBSERVATION = 35_000;

/** This long after skipping may begin, a run is overdue. That leaves half a default chat time-out for requests in flight and for clean-up. */
const OVERDUE_AFTER_MS = 30_000;
/** An overdue run skips a target that has cost it this much time. A single read that reaches the default time-out costs less. */
const MAX_STALLED_WHEN_OVERDUE_MS = 12_000;
/** A target counts as slow for all chats if at least this many of them stalled, and these are the majority. */
const MIN_STALLED_CHATS = 6;

/** A node gets its chats one by one, so each further provider would cost a whole time-out. */
const MIN_LOST_CHATS = 2;

const BALANCER = destinationName({ kind: 'balancer' });

type Request = HttpRequest | ReadRequest;

function targetOf(request: Request): string {
  if (request.kind === 'http') return destinationName(request.to);
  return request.kind === 'sql' ? 'MySQL' : 'Redis';
}

/**
 * Returns the provider links that a chat may use. A link is one provider as reached from one target, such as `openai on node-1`.
 * If the providers behind a route are unknown, the route itself counts as a single link for the whole cluster.
 */
function providerLinksOf(request: Request, target = targetOf(request)): readonly string[] {
  if (request.kind !== 'http' || request.chat === undefined) return [];
  const { sentinel, providers = [] } = request.chat;
  if (sentinel !== undefined) return [sentinel];
  return providers.map((provider) => `${provider} on ${target}`);
}

interface TargetDelays {
  /** The time lost to requests other than chats. */
  stalledMs: number;
  chats: number;
  stalledChats: number;
  lostChats: number;
  readsOnNewConnections: number;
}

const isReadOnNewConnection = (request: Request): boolean => request.kind === 'http' && request.method === 'GET' && request.fresh === true;

/** True if a target stalled for long, or if most of its chats were late whatever their provider, as they are behind a slow database. */
function hasCostMuchTime({ stalledMs, chats, stalledChats, lostChats }: TargetDelays): boolean {
  const areMostChatsLate = stalledChats >= MIN_STALLED_CHATS && 2 * stalledChats > chats;
  const areAllChatsLost = lostChats >= MIN_LOST_CHATS && stalledChats === chats;
  return areMostChatsLate || areAllChatsLost || stalledMs >= MAX_STALLED_WHEN_OVERDUE_MS;
}

/** Only chats and reads may be skipped. Steps of specs, writes and clean-up are always sent. */
function isAlwaysSent(request: Request): boolean {
  if (request.step !== undefined) return true;
  const chat = request.kind === 'http' ? request.chat : undefined;
  return chat === undefined ? request.effect !== 'read' : chat.timesStore === true;
}

/**
 * Limits the time that a run loses to unhealthy targets. A request stalls if it times out, if it is a chat that exceeds its declared latency
 * limit, or if it is another request that takes seconds for a reason other than the load of this run. Once stalls have used up the budget,
 * unhealthy targets and providers get no further probes. An overdue run has a smaller budget and makes fewer exceptions.
 * Healthy targets, specs, writes and clean-up are not affected, and a request in flight keeps its time-out.
 */
export class WaitBudget {
  /**
   * Maps each unhealthy target or provider link to the name of what stalled. A stalled chat marks only its links, because the node may still
   * be worth probing.
   */
  readonly #unhealthy = new Map<string, string>();
  readonly #triedLinks = new Set<string>();
  readonly #linksThatJustStalled = new Set<string>();
  readonly #delaysByTarget = new Map<string, TargetDelays>();
  readonly #nodes = new Set<string>();
  readonly #minRunMs: number;
  #stalledMs = 0;
  /** Concurrent stalls count once, so time before this moment is not counted again. */
  #countedUntilMs = 0;
  #lastResponseMs = 0;
  readonly commonDelay = new CommonDelay();
  /** The keys of the probes that specs and declared routes need. */
  readonly specProbes = new Set<string>();
  /** Set once the run is `#minRunMs` old. It saves reading the load of this machine for every skipped request. */
  #isOldEnough = false;

  /** @param clock gives the time since the run began, with and without the time in which this machine was starved of CPU */
  constructor(
    observeMs: number,
    readonly health: Pick<TargetHealth, 'hasOnlySlowResponses' | 'hasTimedOut'>,
    readonly clock: Pick<LoadMonitor, 'now' | 'unstarvedMsSince'>,
  ) {
    this.#minRunMs = Math.max(MIN_RUN_MS, observeMs + MIN_MS_BEYOND_OBSERVATION);
  }

  /** Call this when a request has ended. @param isLateChat true for a completion that exceeded its latency limit */
  record(request: Request, outcome: Outcome, sentMs: number, isLateChat = false): void {
    const nowMs = this.clock.now();
    if (request.kind === 'http' && !isLateChat) this.commonDelay.record(request, outcome, nowMs - sentMs);
    const stallStartMs = this.#stallStartOf(request, outcome, sentMs, isLateChat);
    const links = providerLinksOf(request);
    for (const link of links) this.#triedLinks.add(link);
    if (request.kind === 'http' && request.to.kind === 'node') this.#nodes.add(targetOf(request));
    if (links.length > 0) this.#countChat(targetOf(request), stallStartMs !== undefined);
    if (isReadOnNewConnection(request)) this.#delaysOf(targetOf(request)).readsOnNewConnections++;
    if (outcome.kind === 'answered') this.#lastResponseMs = nowMs;
    if (stallStartMs === undefined) {
      for (const link of links) this.#linksThatJustStalled.delete(link);
      return;
    }
    const lostMs = this.clock.unstarvedMsSince(Math.max(stallStartMs, this.#countedUntilMs));
    this.#stalledMs += lostMs;
    this.#countedUntilMs = nowMs;
    if (links.length > 0) this.#recordStalledChat(request, outcome, sentMs);
    else this.#recordStalledTarget(targetOf(request), lostMs);
  }

  #recordStalledTarget(target: string, lostMs: number): void {
    this.#unhealthy.set(target, target);
    this.#delaysOf(target).stalledMs += lostMs;
  }

  #countChat(target: string, hasStalled: boolean): void {
    const delays = this.#delaysOf(target);
    delays.chats++;
    if (hasStalled) delays.stalledChats++;
  }

  /** A healthy provider is late now and then, so one late chat does not make its link unhealthy. */
  #recordStalledChat(request: Request, outcome: Outcome, sentMs: number): void {
    const links = providerLinksOf(request);
    const hasTimedOut = outcome.kind === 'unanswered';
    if (hasTimedOut && request.kind === 'http' && request.chat?.kind === 'direct') this.#delaysOf(targetOf(request)).lostChats++;
    const tookWholeBudget = this.clock.unstarvedMsSince(sentMs) >= MAX_STALLED_MS;
    const isSecondInRow = links.every((link) => this.#linksThatJustStalled.has(link));
    for (const link of links) this.#linksThatJustStalled.add(link);
    if (!hasTimedOut && !tookWholeBudget && !isSecondInRow) return;
    // The balancer may choose the same node, so its links to these providers are avoided too.
    for (const link of providerLinksOf(request, BALANCER)) this.#unhealthy.set(link, `a chat over ${links.join(' and ')}`);
    for (const link of links) this.#unhealthy.set(link, link);
  }

  /** Returns a skipped outcome if the budget is used up and the request would go to something unhealthy. */
  skipIfUsedUp(request: Request): Outcome | undefined {
    if (this.#stalledMs < MAX_STALLED_WHEN_OVERDUE_MS || isAlwaysSent(request) || this.#isOwedToSpec(request)) return undefined;
    const stalledName = this.#causeToAvoid(request) ?? this.#targetToAvoidWhenOverdue(request);
    if (stalledName === undefined || this.#mayProveSlowness(request)) return undefined;
    const lostSeconds = (this.#stalledMs < MAX_STALLED_MS ? MAX_STALLED_WHEN_OVERDUE_MS : MAX_STALLED_MS) / 1000;
    return withheldOutcome(
      'waited-too-long',
      `${stalledName} was slow or timed out, and the run has already lost ${lostSeconds} s to such waits`,
    );
  }

  /** Only chats that stalled are a reason to skip the chat of a declared route. The reads of other checks are none. */
  #isOwedToSpec(request: Request): boolean {
    if (request.kind !== 'http' || !this.specProbes.has(request.key)) return false;
    const targets = [targetOf(request), ...(request.to.kind === 'balancer' ? this.#nodes : [])];
    return request.chat === undefined || targets.every((target) => this.#delaysOf(target).stalledChats === 0);
  }

  #causeToAvoid(request: Request): string | undefined {
    if (this.#stalledMs < MAX_STALLED_MS || this.#mayShowWhichProviderStalls(request)) return undefined;
    const [name] = [targetOf(request), ...providerLinksOf(request)].flatMap((part) => this.#unhealthy.get(part) ?? []);
    return name !== undefined && this.#hasReachedMinAge() ? name : undefined;
  }

  /** Returns the target if it is slow and the run is overdue. A busy machine does not postpone that moment, because the user waits all the same. */
  #targetToAvoidWhenOverdue(request: Request): string | undefined {
    if (this.clock.now() < this.#minRunMs + OVERDUE_AFTER_MS) return undefined;
    const target = targetOf(request);
    const isSlowTarget = hasCostMuchTime(this.#delaysOf(target)) || (target === BALANCER && this.#balancerUsesSlowNodes());
    return isSlowTarget && this.#hasReachedMinAge() ? target : undefined;
  }

  #balancerUsesSlowNodes(): boolean {
    const slowNodes = [...this.#nodes].filter((node) => hasCostMuchTime(this.#delaysOf(node)));
    const hasBalancerStalled = this.#unhealthy.has(BALANCER) || this.#delaysOf(BALANCER).stalledChats > 0;
    return slowNodes.length > 0 && (hasBalancerStalled || slowNodes.length === this.#nodes.size);
  }

  /** A young run skips nothing. Time in which this machine was starved of CPU does not add to its age. */
  #hasReachedMinAge(): boolean {
    this.#isOldEnough ||= this.clock.now() >= this.#minRunMs && this.clock.unstarvedMsSince(0) >= this.#minRunMs;
    return this.#isOldEnough;
  }

  #delaysOf(target: string): TargetDelays {
    const delays = this.#delaysByTarget.get(target) ?? { stalledMs: 0, chats: 0, stalledChats: 0, lostChats: 0, readsOnNewConnections: 0 };
    this.#delaysByTarget.set(target, delays);
    return delays;
  }

  /** The first chat over each link, and the repeat of a late chat, go even to an unhealthy node. They show whether a provider is the cause. */
  #mayShowWhichProviderStalls(request: Request): boolean {
    if (request.kind !== 'http' || request.chat === undefined) return false;
    const links = providerLinksOf(request);
    if (links.some((link) => this.#unhealthy.has(link))) return false;
    const isRepeat = request.chat.confirms !== undefined;
    return isRepeat || links.some((link) => !this.#triedLinks.has(link));
  }

  /** The watchers time a target in the last stage. Without these reads, one that is slow but never times out would get no finding. */
  #mayProveSlowness(request: Request): boolean {
    const target = targetOf(request);
    const isTimed = this.#delaysOf(target).readsOnNewConnections >= MIN_SLOW_RESPONSES;
    return isReadOnNewConnection(request) && !isTimed && !this.health.hasTimedOut(target);
  }

  /** Returns when the request began to stall the run, or undefined if it did not. */
  #stallStartOf(request: Request, outcome: Outcome, sentMs: number, isLateChat: boolean): number | undefined {
    if (request.step !== undefined) return undefined;
    if (outcome.kind === 'unanswered') return isTimeout(outcome.class) || outcome.class === 'store-timeout' ? sentMs : undefined;
    if (request.kind !== 'http' || outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return undefined;
    // Chats that are sent concurrently delay each other, so their lateness is no stall.
    if (request.chat !== undefined) return isLateChat && request.chat.atOnce !== true ? sentMs : undefined;
    const { status, headersMs } = outcome.answer;
    // A request that is padded to a large size may be slow only because of its upload.
    if (!isSlow(headersMs, 'stalledResponse') || request.bodyBytes !== undefined) return undefined;
    if (status >= 500 || this.health.hasOnlySlowResponses(targetOf(request))) return sentMs;
    // A healthy node takes seconds for a listing, and serves nobody while it waits for the slow model of any client.
    if ((isExpensive(request) && status < 400) || headersMs <= this.commonDelay.longestQueueMs) return undefined;
    // In a burst, requests queue behind each other while responses keep arriving. Only the time without any response counts.
    const silentSinceMs = Math.max(sentMs, this.#lastResponseMs);
    return isSlow(this.clock.now() - silentSinceMs, 'stalledResponse') ? silentSinceMs : undefined;
  }
}
