import { once, sortBy } from 'es-toolkit';

/** Releases what was acquired. Further calls have no effect. */
export type Release = () => void;

export class Semaphore {
  #free: number;
  readonly #queue: (() => void)[] = [];

  constructor(size: number) {
    this.#free = Math.max(1, size);
  }

  async acquire(): Promise<Release> {
    await this.acquireSlot();
    return once(() => this.releaseSlot());
  }

  /** Acquires a slot, to be released exactly once. Returns undefined if a slot is free, otherwise a promise to await. */
  acquireSlot(): Promise<void> | undefined {
    if (this.#free === 0) return new Promise((resolve) => this.#queue.push(resolve));
    this.#free--;
    return undefined;
  }

  releaseSlot(): void {
    const next = this.#queue.shift();
    if (next) next();
    else this.#free++;
  }
}

/** A mutex that is shared by any number of holders of one group, or held exclusively. Waiters are admitted first come first served. */
class GroupMutex {
  #holders = 0;
  #group: string | undefined;
  readonly #queue: { readonly group: string | undefined; readonly enter: () => void }[] = [];

  async acquire(group: string | undefined): Promise<Release> {
    await new Promise<void>((enter) => {
      this.#queue.push({ group, enter });
      this.#admit();
    });
    return once(() => {
      this.#holders--;
      this.#admit();
    });
  }

  #admit(): void {
    for (;;) {
      const head = this.#queue[0];
      if (!head) return;
      const mayEnter = this.#holders === 0 || (head.group !== undefined && head.group === this.#group);
      if (!mayEnter) return;
      this.#queue.shift();
      this.#group = head.group;
      this.#holders++;
      head.enter();
    }
  }
}

/** Names a mutex to acquire. Holders with the same `group` share it, and without a group it is exclusive. */
export interface MutexRequest {
  readonly key: string;
  /** Requests with the same key must have the same rank. */
  readonly rank: number;
  readonly group?: string;
}

/** A set of named mutexes. They are always acquired in the order of their ranks and then keys, which rules out deadlocks. */
export class Mutexes {
  readonly #mutexes = new Map<string, GroupMutex>();

  async acquire(requests: readonly MutexRequest[]): Promise<Release> {
    if (requests.length === 0) return () => undefined;
    const uniqueByKey = new Map(requests.map((request) => [request.key, request]));
    const inOrder = sortBy([...uniqueByKey.values()], ['rank', 'key']);
    const held: Release[] = [];
    for (const { key, group } of inOrder) held.push(await this.#mutex(key).acquire(group));
    return () => {
      for (const release of held) release();
    };
  }

  #mutex(key: string): GroupMutex {
    const existing = this.#mutexes.get(key);
    if (existing) return existing;
    const mutex = new GroupMutex();
    this.#mutexes.set(key, mutex);
    return mutex;
  }
}
