/** The network faults that a TCP proxy currently injects. Callers can wait for the faults to change. */
export class NetworkFaults {
  #delayMs = 0;
  #silent = false;
  #bytesPerSecond = Number.POSITIVE_INFINITY;
  #longestResponse = Number.POSITIVE_INFINITY;
  readonly #waiting = new Set<() => void>();

  get delayMs(): number {
    return this.#delayMs;
  }

  /** Whether the proxy forwards nothing at all. */
  get silent(): boolean {
    return this.#silent;
  }

  get bytesPerSecond(): number {
    return this.#bytesPerSecond;
  }

  /** The most bytes of a response that are forwarded. The rest is dropped. */
  get longestResponse(): number {
    return this.#longestResponse;
  }

  set(changes: { delayMs?: number; silent?: boolean; bytesPerSecond?: number; longestResponse?: number }): void {
    this.#delayMs = changes.delayMs ?? this.#delayMs;
    this.#silent = changes.silent ?? this.#silent;
    this.#bytesPerSecond = changes.bytesPerSecond ?? this.#bytesPerSecond;
    this.#longestResponse = changes.longestResponse ?? this.#longestResponse;
    this.wake();
  }

  clear(): void {
    this.set({ delayMs: 0, silent: false, bytesPerSecond: Number.POSITIVE_INFINITY, longestResponse: Number.POSITIVE_INFINITY });
  }

  wake(): void {
    for (const done of [...this.#waiting]) done();
  }

  /** Waits until {@link wake} is called or `ms` have passed. `Infinity` means no timeout. */
  pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = Number.isFinite(ms) ? setTimeout(() => done(), ms) : undefined;
      const done = () => {
        clearTimeout(timer);
        this.#waiting.delete(done);
        resolve();
      };
      this.#waiting.add(done);
    });
  }
}
