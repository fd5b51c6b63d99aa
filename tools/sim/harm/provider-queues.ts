import { now } from '../clock.js';
import type { Scenario } from './scenario.js';

/** The queues of the providers that serve only a few calls at once, as a local model does. */
export class ProviderQueues {
  readonly #freeAtMs: ReadonlyMap<string, number[]>;

  constructor({ slots = {} }: Scenario) {
    this.#freeAtMs = new Map(Object.entries(slots).map(([provider, count]) => [provider, Array.from({ length: count }, () => 0)]));
  }

  /** Returns how long a call waits that arrives now, and then occupies its provider for `workMs`. */
  enter(provider: string, workMs: number): number {
    const slots = this.#freeAtMs.get(provider)?.sort((first, second) => first - second);
    if (slots === undefined) return 0;
    const startMs = Math.max(now(), slots[0] ?? 0);
    slots[0] = startMs + workMs;
    return startMs - now();
  }
}
