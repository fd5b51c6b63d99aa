import type { Responses } from '../../../checks/core/judging.js';
import type { Observation } from '../../../model/observation.js';

/** Holds the observations of a running run by probe key. If a probe was sent twice, the later observation wins. */
export class LiveResponses implements Responses {
  readonly #byKey = new Map<string, Observation>();
  #resolveNext: (() => void) | undefined;
  #next: Promise<void> | undefined;

  add(observation: Observation): void {
    this.#byKey.set(observation.question.key, observation);
    this.#resolveNext?.();
    this.#resolveNext = undefined;
    this.#next = undefined;
  }

  /** Resolves when the next observation is added. */
  next(): Promise<void> {
    this.#next ??= new Promise((resolve) => {
      this.#resolveNext = resolve;
    });
    return this.#next;
  }

  has(key: string): boolean {
    return this.#byKey.has(key);
  }

  get(key: string): Observation | undefined {
    return this.#byKey.get(key);
  }

  all(): Iterable<Observation> {
    return this.#byKey.values();
  }

  /** Returns a new view of the observations. Checks cache work per view, so it is valid only until the next observation is added. */
  currentView(): Responses {
    return { get: (key) => this.get(key), all: () => this.all() };
  }
}
