import { RequestAborted } from './deadline.js';
import { type Extension, startExtendableTimer, type WasStarvedFor } from './extendable-timer.js';

export interface Endable {
  end(reason: RequestAborted): void;
}

/**
 * Aborts requests when their time is up, or when the run is interrupted. All requests share one abort listener to save memory.
 * Node keeps the listeners of a signal in a linked list. With one listener per request, a slow request would keep later requests from being garbage-collected.
 */
export class Deadlines {
  /**
   * The requests that an interruption must abort. This is an array with reused slots, because V8 can keep the deleted entries of a
   * long-lived Set in memory until a full garbage collection.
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

  /** Returns a function that cancels the deadline. */
  start(request: Endable, ms: number, isUninterruptible = false, extension?: Extension): () => void {
    if (this.outer.aborted && !isUninterruptible) request.end(new RequestAborted('interrupted'));
    const cancelTimer = startExtendableTimer(ms, this.wasStarvedFor, () => request.end(new RequestAborted('deadline')), extension);
    const slot = isUninterruptible ? undefined : (this.#freeSlots.pop() ?? this.#inFlight.length);
    if (slot !== undefined) this.#inFlight[slot] = request;
    return () => {
      cancelTimer();
      if (slot === undefined) return;
      this.#inFlight[slot] = undefined;
      this.#freeSlots.push(slot);
    };
  }
}
