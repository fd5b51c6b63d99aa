import { destinationName } from '../../model/key.js';
import type { HttpRequest, ProbeRequest, ReadRequest } from '../../model/probe-request.js';
import type { Waiting } from '../interim.js';
import type { TargetHealth } from './target-health.js';

/** A read that has waited this long is clearly slow. A short pause of this process no longer changes that finding. */
const LONG_WAIT_MS = 500;

/** This probe fetches the results of a background poll of Redis. It only sleeps, and waits for no response. */
const isRedisWatch = (request: ProbeRequest): boolean => request.kind === 'redis' && request.op.name === 'watched';

export function safeToPauseAfterMs(request: ProbeRequest, health: TargetHealth): number {
  const chat = request.kind === 'http' ? request.chat : undefined;
  if (chat !== undefined) {
    // A stream is timed chunk by chunk, so a pause is never safe. Any other chat is timed only until its latency limit has passed.
    if (chat.stream) return Number.POSITIVE_INFINITY;
    return chat.lateAfterMs ?? Number.POSITIVE_INFINITY;
  }
  return isRedisWatch(request) || health.wasLastReadSlow(request) ? 0 : LONG_WAIT_MS;
}

export function waitingOf(sent: readonly (readonly [ProbeRequest, number])[], nowMs: number): Waiting | undefined {
  const waitedMs = sent.filter(([request]) => !isRedisWatch(request)).map(([, sentMs]) => nowMs - sentMs);
  if (waitedMs.length === 0) return undefined;
  return waitedMs.every((ms) => ms >= LONG_WAIT_MS) ? 'long' : 'flowing';
}

export class InFlight {
  readonly #httpRequests = new Map<HttpRequest, number>();
  readonly #storeReads = new Map<ReadRequest, number>();

  constructor(
    readonly health: TargetHealth,
    readonly now: () => number,
  ) {}

  begin(request: HttpRequest): void {
    this.#httpRequests.set(request, this.now());
  }

  end(request: HttpRequest): void {
    this.#remove(this.#httpRequests, request);
  }

  async trackStoreRead<T>(request: ReadRequest, outcome: Promise<T>): Promise<T> {
    this.#storeReads.set(request, this.now());
    try {
      return await outcome;
    } finally {
      this.#remove(this.#storeReads, request);
    }
  }

  #remove<T extends ProbeRequest>(sentTimes: Map<T, number>, request: T): void {
    const nowMs = this.now();
    this.health.recordDuration(request, nowMs - (sentTimes.get(request) ?? nowMs));
    sentTimes.delete(request);
  }

  waitingFor(ms: number): readonly ProbeRequest[] {
    const latestMs = this.now() - ms;
    return [...this.#httpRequests, ...this.#storeReads].filter(([, sentMs]) => sentMs <= latestMs).map(([request]) => request);
  }

  /** True if this process may pause for a moment without distorting a measurement. */
  get isQuiet(): boolean {
    const nowMs = this.now();
    for (const sent of [this.#httpRequests, this.#storeReads])
      for (const [request, sentMs] of sent) if (nowMs - sentMs < safeToPauseAfterMs(request, this.health)) return false;
    return true;
  }

  get waiting(): Waiting | undefined {
    return waitingOf([...this.#httpRequests, ...this.#storeReads], this.now());
  }

  overdueTargets(): ReadonlySet<string> {
    const nowMs = this.now();
    const overdue = [...this.#httpRequests].filter(([request, sentMs]) => nowMs - sentMs >= this.health.overdueAfterMs(request));
    return new Set(overdue.map(([{ to }]) => destinationName(to)));
  }

  /** Returns the targets that are receiving requests in a fixed order (`inTurn`). Any other request would disturb that order. */
  orderedTargets(): ReadonlySet<string> {
    return new Set([...this.#httpRequests.keys()].filter(({ inTurn }) => inTurn === true).map(({ to }) => destinationName(to)));
  }
}
