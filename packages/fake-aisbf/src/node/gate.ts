/**
 * Simulates a blocked event loop. Real AISBF calls provider SDKs synchronously, so the whole node, including /health, stalls until
 * the provider responds. The simulation is a gate: while one request holds it, all other requests wait.
 */
export class SimulatedEventLoopBlock {
  /** Resolves when the most recent holder has finished. */
  private held: Promise<void> = Promise.resolve();

  async hold<T>(work: () => Promise<T>): Promise<T> {
    const previousHolder = this.held;
    const { promise, resolve: release } = Promise.withResolvers<void>();
    this.held = promise;
    await previousHolder;
    try {
      return await work();
    } finally {
      release();
    }
  }

  async pass(): Promise<void> {
    // A new holder may arrive during the wait, so the loop ends only when `held` has stopped changing.
    let awaited: Promise<void> | undefined;
    while (awaited !== this.held) {
      awaited = this.held;
      await awaited;
    }
  }
}
