import type { Failure, Which } from './failure.js';
import { type Arrival, connectDelayMs, SCHEDULES, type Schedule } from './schedules.js';

/** Decides for a fault-injecting proxy whether each request fails or is delayed, and counts them. All requests pass until it is armed. */
export class Gate {
  readonly failure: Failure;
  /** Since it was armed, `concerned` requests were in the scope of the failure, and `struck` ones were failed or delayed. */
  counts = { concerned: 0, struck: 0 };
  #schedule: Schedule | undefined;
  #times: { readonly first: number; readonly last: number } | undefined;

  constructor(failure: Failure) {
    this.failure = failure;
  }

  /** Starts the failure from its beginning. */
  arm(): void {
    this.#schedule = SCHEDULES[this.failure.pattern](this.failure);
    this.#times = undefined;
    this.counts = { concerned: 0, struck: 0 };
  }

  /** Returns the delay for a new connection, in milliseconds. */
  connect(): number {
    const ms = this.#schedule === undefined ? 0 : connectDelayMs(this.failure);
    if (ms > 0) this.counts.struck += 1;
    return ms;
  }

  /** Returns `fail`, or the delay for the request in milliseconds. */
  admit(kinds: readonly Which[], request: Pick<Arrival, 'connection' | 'othersUnderWay' | 'bytes'>): 'fail' | number {
    if (this.#schedule === undefined || !['all', ...kinds].includes(this.failure.which)) return 0;
    const now = performance.now();
    const { first, last } = this.#times ?? { first: now, last: now };
    this.#times = { first, last: now };
    this.counts.concerned += 1;
    const decision = this.#schedule({ ...request, nth: this.counts.concerned, atMs: now - first, idleMs: now - last });
    if (decision) this.counts.struck += 1;
    return decision === true ? 'fail' : Number(decision);
  }
}
