import { performance } from 'node:perf_hooks';

/** Deferred work yields to the event loop after this time, so that new responses are read. */
const SLICE_MS = 1;

/**
 * Queues work that is not urgent, such as recording a response. Responses arrive in bursts. Recording each response immediately would delay
 * the next requests and leave nodes idle. Deferred work runs while the nodes handle their next requests.
 */
export class DeferredWork {
  readonly #waiting: (() => void)[] = [];
  #draining: Promise<void> | undefined;
  #failed: { readonly error: unknown } | undefined;

  /** @param maxLength the longest queue; beyond it the oldest task runs at once, which bounds the memory */
  constructor(readonly maxLength: number) {}

  add(work: () => void): void {
    this.#waiting.push(work);
    if (this.#waiting.length > this.maxLength) this.#runOldest();
    this.#draining ??= this.#drain();
  }

  /** Resolves when the queue is empty. @throws the error of the first task that failed; the other tasks still run */
  async flush(): Promise<void> {
    await this.#draining;
    if (this.#failed !== undefined) throw this.#failed.error;
  }

  async #drain(): Promise<void> {
    while (this.#waiting.length > 0) {
      await new Promise((resolve) => setImmediate(resolve));
      const until = performance.now() + SLICE_MS;
      do this.#runOldest();
      while (this.#waiting.length > 0 && performance.now() < until);
    }
    this.#draining = undefined;
  }

  #runOldest(): void {
    try {
      this.#waiting.shift()?.();
    } catch (error) {
      this.#failed ??= { error };
    }
  }
}
