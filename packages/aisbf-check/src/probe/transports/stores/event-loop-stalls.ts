import { performance } from 'node:perf_hooks';

const EVERY_MS = 10;

/**
 * How long this process did nothing at a stretch: blocked by its own work, or not given a processor. The histogram of `perf_hooks` does not count
 * the first stretch after a reset, which is the one that matters here.
 */
export class OwnPauses {
  readonly #timer: NodeJS.Timeout;
  #lastMs = performance.now();
  #longestMs = 0;

  constructor() {
    this.#timer = setInterval(() => this.#tick(), EVERY_MS);
    this.#timer.unref();
  }

  /** The longest since the last call. */
  take(): number {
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
    this.#longestMs = Math.max(this.#longestMs, nowMs - this.#lastMs - EVERY_MS);
    this.#lastMs = nowMs;
  }
}
