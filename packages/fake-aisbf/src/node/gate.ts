/**
 * Simulates a blocked event loop. A released node calls provider SDKs synchronously, so the whole node, including /health, stalls until
 * the provider responds. While one request holds the gate, all others wait.
 */
export class Gate {
  private held: Promise<void> = Promise.resolve();

  /** Runs `work` exclusively, after all earlier holders have finished. */
  async hold<T>(work: () => Promise<T>): Promise<T> {
    const before = this.held;
    let open = (): void => {};
    this.held = new Promise((resolve) => {
      open = resolve;
    });
    await before;
    try {
      return await work();
    } finally {
      open();
    }
  }

  /** Resolves when the gate is free. */
  async pass(): Promise<void> {
    let seen: Promise<void> | undefined;
    while (seen !== this.held) {
      seen = this.held;
      await seen;
    }
  }
}
