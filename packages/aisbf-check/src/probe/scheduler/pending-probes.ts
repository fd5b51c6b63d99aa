import { setTimeout as sleep } from 'node:timers/promises';
import { destinationName } from '../../model/key.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { Session } from '../session.js';
import { runBatch } from './send-batch.js';

/** How often batches are looked at for requests that get no response. */
const LOOK_MS = 100;

/** Batches that were begun and have not ended, each with its requests. */
export class Batches {
  readonly #batches = new Map<Promise<unknown>, readonly ProbeRequest[]>();
  readonly #keys = new Set<string>();
  readonly #failures: unknown[] = [];
  /** What was under way when the round began. */
  #ofRound: readonly ProbeRequest[] = [];

  constructor(readonly session: Session) {}

  get isEmpty(): boolean {
    return this.#batches.size === 0;
  }

  /** True when every request of them has a result. */
  get isIdle(): boolean {
    return this.underWay().length === 0;
  }

  /** True when all that was under way at the beginning of the last round has ended. */
  get isNewRound(): boolean {
    return this.#ofRound.every(({ key }) => !this.#keys.has(key) || this.session.seen.has(key));
  }

  begin(requests: readonly ProbeRequest[]): void {
    const isNewRound = this.isNewRound;
    const batch: Promise<unknown> = runBatch(this.session, requests)
      .catch((error: unknown) => void this.#failures.push(error))
      .then(() => {
        this.#batches.delete(batch);
        for (const { key } of requests) this.#keys.delete(key);
      });
    this.#batches.set(batch, requests);
    for (const { key } of requests) this.#keys.add(key);
    if (isNewRound) this.#ofRound = this.underWay();
  }

  /** Those of some requests that are in none of them. */
  without(requests: readonly ProbeRequest[]): readonly ProbeRequest[] {
    return this.isEmpty ? requests : requests.filter(({ key }) => !this.#keys.has(key));
  }

  /** Requests without a result. */
  underWay(): readonly ProbeRequest[] {
    return [...this.#batches.values()].flat().filter(({ key }) => !this.session.seen.has(key));
  }

  /** Of requests without a result those that others wait for: a chat always, for it may put a provider into cooldown, and what is not overdue. */
  awaited(underWay: readonly ProbeRequest[]): readonly ProbeRequest[] {
    const overdue = this.session.inFlight.overduePlaces();
    const isOverdue = (request: ProbeRequest): boolean =>
      request.kind === 'http' && request.chat === undefined && overdue.has(destinationName(request.to));
    return underWay.filter((request) => !isOverdue(request));
  }

  /**
   * Until a batch ends, a request has a result, or something is overdue for a moment.
   *
   * @param restMs milliseconds that pass at least, unless a batch ends
   * @param isWanted whether somebody wants to go on although nothing has changed
   * @throws what a batch failed with
   */
  async change(restMs: number, isWanted: () => boolean): Promise<void> {
    const ended = Promise.race(this.#batches.keys()).then(() => true);
    const result = this.session.seen.next().then(() => true);
    await Promise.race([ended, sleep(restMs, undefined, { ref: false })]);
    while (!(await Promise.race([ended, result, sleep(LOOK_MS, false, { ref: false })]))) {
      if (this.session.inFlight.overduePlaces().size > 0 || isWanted()) break;
    }
    if (this.#failures.length > 0) throw this.#failures[0];
  }

  /** Until all have ended. @throws what a batch failed with */
  async end(): Promise<void> {
    await Promise.all(this.#batches.keys());
    if (this.#failures.length > 0) throw this.#failures[0];
  }
}
