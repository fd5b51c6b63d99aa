import { RequestAborted } from './deadline.js';
import { type Extension, startExtendableTimer, type WasStarvedFor } from './extendable-timer.js';

/** A request that can be aborted. */
export interface Endable {
  end(reason: RequestAborted): void;
}

/**
 * Aborts requests when their time is up or when `outer` aborts. All requests share one listener. The listeners of a signal form a linked
 * list, so one that reached V8's old generation would keep all later ones alive, with their requests and responses.
 */
export class Deadlines {
  /**
   * This is an array with reused slots and not a Set. A long-lived Set keeps deleted entries in a chain of abandoned hash tables, and one
   * table in the old generation would keep all of them alive.
   */
  readonly #inFlight: (Endable | undefined)[] = [];
  readonly #freeSlots: number[] = [];

  constructor(
    readonly outer: AbortSignal,
    readonly wasStarvedFor: WasStarvedFor = () => false,
  ) {
    outer.addEventListener(
      'abort',
      () => {
        for (const endable of this.#inFlight) endable?.end(new RequestAborted('interrupted'));
      },
      { once: true },
    );
  }

  /**
   * @param isUninterruptible true for clean-up requests, which an interruption must not abort
   * @returns a function that cancels the deadline
   */
  start(endable: Endable, ms: number, isUninterruptible = false, extension?: Extension): () => void {
    if (this.outer.aborted && !isUninterruptible) endable.end(new RequestAborted('interrupted'));
    const cancelTimer = startExtendableTimer(ms, this.wasStarvedFor, () => endable.end(new RequestAborted('deadline')), extension);
    const slot = isUninterruptible ? undefined : (this.#freeSlots.pop() ?? this.#inFlight.length);
    if (slot !== undefined) this.#inFlight[slot] = endable;
    return () => {
      cancelTimer();
      if (slot === undefined) return;
      this.#inFlight[slot] = undefined;
      this.#freeSlots.push(slot);
    };
  }
}
