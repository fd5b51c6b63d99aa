import { once } from 'es-toolkit';
import { interpretResponse } from '../../contracts/reading.js';
import { destinationName } from '../../model/key.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { SLOW_CHAT_MS } from '../../patterns/standstills.js';
import { isExpensive, mayShareNode } from '../scheduler/node-turns.js';

/** True for a time-out, and for the statuses with which a gateway gives up waiting. */
function wasGivenUp(request: HttpRequest, outcome: Outcome): boolean {
  if (outcome.kind === 'unanswered') return isTimeout(outcome.class);
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http' || ![502, 504].includes(outcome.answer.status)) return false;
  return request.chat === undefined || interpretResponse(request, outcome).meaning.code === 'gateway-error';
}

interface Work {
  readonly request: HttpRequest;
  readonly fromMs: number;
  toMs: number;
  isServed?: true;
}

const overlapMs = (work: Work, other: Work): number =>
  other !== work && mayShareNode(work.request, other.request) ? Math.min(work.toMs, other.toMs) - Math.max(work.fromMs, other.fromMs) : 0;

/** Tracks the work that this run has given to each node, so that nobody else is accused of the delays that it causes. */
export class OwnLoad {
  /** The requests in flight, the expensive ones that were given up, and those that a node took long to serve. */
  readonly #work = new Set<Work>();
  readonly #targetsThatFailedAlone = new Set<string>();
  readonly #targetsThatWereLateAlone = new Set<string>();
  readonly #responsiveTargets = new Set<string>();
  readonly #recoveries = new Map<string, () => Promise<void>>();

  constructor(
    readonly nodesOf: (request: HttpRequest) => readonly string[],
    readonly responds: (node: string) => Promise<boolean>,
    readonly now: () => number,
  ) {}

  /** Call the result when the request has ended. It returns true if other requests of this run may have made it fail or be late. */
  begin(request: HttpRequest): (outcome: Outcome) => boolean {
    const work: Work = { request, fromMs: this.now(), toMs: Number.POSITIVE_INFINITY };
    this.#work.add(work);
    return (outcome) => {
      work.toMs = this.now();
      const isGivenUp = wasGivenUp(request, outcome);
      if (!isGivenUp || !isExpensive(request)) this.#work.delete(work);
      if (isGivenUp) return this.#giveUp(work, outcome);
      if (outcome.kind !== 'answered') {
        // A node that was blocked closes a kept-alive connection as idle, although a request is waiting on it.
        const wasClosed = outcome.kind === 'unanswered' && ['closed', 'reset'].includes(outcome.class) && request.fresh !== true;
        return wasClosed && [...this.#work].some((other) => overlapMs(work, other) > SLOW_CHAT_MS);
      }
      this.#responsiveTargets.add(destinationName(request.to));
      work.isServed = true;
      if (work.toMs - work.fromMs >= SLOW_CHAT_MS) this.#work.add(work);
      return outcome.answer.kind === 'http' && outcome.answer.status < 500 && this.#isDelayedRead(work);
    };
  }

  /** A node goes on with a request after its client has given up. This waits until the nodes respond again, at most as long once more. */
  async waitForAbandonedWork(request: HttpRequest): Promise<void> {
    if (this.#recoveries.size > 0) await Promise.all(this.nodesOf(request).map((node) => this.#recoveries.get(node)?.()));
  }

  #isDelayedRead(work: Work): boolean {
    const { request, fromMs, toMs } = work;
    // A spec with a latency limit has its node to itself, and any other spec may take its time.
    if (request.method !== 'GET' || request.step !== undefined || !isSlow(toMs - fromMs, 'stalledResponse')) return false;
    const delayedIt = (other: Work): boolean =>
      isExpensive(other.request) && other.fromMs < fromMs + SLOW_CHAT_MS && overlapMs(work, other) > SLOW_CHAT_MS;
    const target = destinationName(request.to);
    if ([...this.#work].some(delayedIt)) return !this.#targetsThatWereLateAlone.has(target);
    if (!isExpensive(request)) this.#targetsThatWereLateAlone.add(target);
    return false;
  }

  #giveUp(work: Work, outcome: Outcome): boolean {
    const { request, fromMs, toMs } = work;
    const tookMs = toMs - fromMs;
    const busyNodes = isExpensive(request) && tookMs >= SLOW_CHAT_MS && request.to.kind !== 'neighbour' ? this.nodesOf(request) : [];
    for (const node of busyNodes) {
      const recover = once(() => this.#recover(node, toMs + tookMs));
      if (this.#responsiveTargets.delete(node)) this.#recoveries.set(node, recover);
    }
    const minOverlapMs = (other: Work): number => (isExpensive(other.request) && tookMs < 2 * SLOW_CHAT_MS ? 0 : SLOW_CHAT_MS);
    // Cheap requests that hang together do not explain each other.
    const delayedIt = (other: Work): boolean =>
      (isExpensive(other.request) || Number.isFinite(other.toMs)) && overlapMs(work, other) > minOverlapMs(other);
    const target = destinationName(request.to);
    const others = request.chat === undefined ? [...this.#work] : this.#workAheadOfChat(work, outcome);
    if (!others.some(delayedIt)) this.#targetsThatFailedAlone.add(target);
    return !this.#targetsThatFailedAlone.has(target);
  }

  /** If all chats hang together, the first of them has waited for none. */
  #workAheadOfChat(chat: Work, outcome: Outcome): readonly Work[] {
    const all = [...this.#work];
    const position = all.indexOf(chat);
    // A time-out starts again when the chat ahead has ended.
    const sinceMs = outcome.kind === 'unanswered' ? (chat.fromMs + chat.toMs) / 2 : chat.fromMs;
    return all.filter((other, index) => (other.isServed || index < position) && other.toMs > sinceMs);
  }

  async #recover(node: string, untilMs: number): Promise<void> {
    for (let sentMs = this.now(); sentMs < untilMs; sentMs = this.now()) {
      if (await this.responds(node)) return void this.#responsiveTargets.add(node);
      // A node that fails at once is down, not busy.
      if (this.now() - sentMs < SLOW_CHAT_MS) return;
    }
  }
}
