import { performance } from 'node:perf_hooks';

const TICK_MS = 10;

/**
 * Measures the longest stall of this process's event loop, caused by its own work or by a lack of CPU. The histogram of `perf_hooks`
 * cannot be used: it misses a stall right after a reset, and callers measure exactly that period.
 */
export class EventLoopStalls {
  readonly #timer: NodeJS.Timeout;
  #lastMs = performance.now();
  #longestMs = 0;

  constructor() {
    this.#timer = setInterval(() => this.#tick(), TICK_MS);
    this.#timer.unref();
  }

  /** Returns the longest stall since the last call, in milliseconds. */
  takeLongestMs(): number {
    this.#tick();
    const longestMs = this.#longestMs;
    this.#longestMs = 0;
    return longestMs;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #tick(): void {
    const nowMs = performance.now();
    this.#longestMs = Math.max(this.#longestMs, nowMs - this.#lastMs - TICK_MS);
    this.#lastMs = nowMs;
  }
}
