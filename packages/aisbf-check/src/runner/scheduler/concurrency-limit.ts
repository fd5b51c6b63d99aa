import { type Release, Semaphore } from './mutexes.js';

export class ConcurrencyLimit {
  readonly #targets = new Map<string, Semaphore>();
  readonly #total: Semaphore;

  constructor(
    readonly maxPerTarget: number,
    maxTotal: number,
  ) {
    this.#total = new Semaphore(maxTotal);
  }

  /** Waits for a free slot. Call the returned function exactly once to release it. */
  async acquire(target: string): Promise<Release> {
    await this.#acquireSlot(target);
    return () => this.#releaseSlot(target);
  }

  /**
   * Runs `work`, which acquires its own slot, for each item, taking turns between targets. A fixed number of workers take the items from a queue.
   * One promise per item would be simpler, but a long-waiting promise holds its memory until a full garbage collection.
   */
  async forEach<T>(items: readonly T[], targetOf: (item: T) => string, work: (item: T) => Promise<unknown>): Promise<void> {
    const itemsByTarget = new Map<string, T[]>();
    for (const item of items) {
      const target = targetOf(item);
      const targetItems = itemsByTarget.get(target);
      if (targetItems === undefined) itemsByTarget.set(target, [item]);
      else targetItems.push(item);
    }
    const queues = [...itemsByTarget.values()].map((queued) => ({ length: queued.length, queue: queued.values() }));
    const drain = async (queue: Iterable<T>): Promise<void> => {
      for (const item of queue) await work(item);
    };
    const workers: Promise<void>[] = [];
    for (let workerIndex = 0; workerIndex < this.maxPerTarget; workerIndex++) {
      for (const { length, queue } of queues) if (workerIndex < length) workers.push(drain(queue));
    }
    await Promise.all(workers);
  }

  /** Returns undefined if a slot is free, otherwise a promise to await. */
  #acquireSlot(target: string): Promise<void> | undefined {
    const targetSlotWait = this.#semaphoreOf(target).acquireSlot();
    return targetSlotWait === undefined ? this.#total.acquireSlot() : targetSlotWait.then(() => this.#total.acquireSlot());
  }

  #releaseSlot(target: string): void {
    this.#total.releaseSlot();
    this.#semaphoreOf(target).releaseSlot();
  }

  #semaphoreOf(target: string): Semaphore {
    const existing = this.#targets.get(target);
    if (existing) return existing;
    const semaphore = new Semaphore(this.maxPerTarget);
    this.#targets.set(target, semaphore);
    return semaphore;
  }
}
