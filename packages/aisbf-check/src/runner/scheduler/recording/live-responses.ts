import type { Responses } from '../../../engine/judging.js';
import type { Observation } from '../../../model/observation.js';

/** If a probe was sent twice, the later observation wins. */
export class LiveResponses implements Responses {
  readonly #byKey = new Map<string, Observation>();
  #resolveNext: (() => void) | undefined;
  #next: Promise<void> | undefined;

  add(observation: Observation): void {
    const { question } = observation;
    this.#byKey.set(question.key, observation);
    this.#resolveNext?.();
    this.#resolveNext = undefined;
    this.#next = undefined;
  }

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

  /** Returns a new view of the observations. Checks use the view object as a cache key, so get a new view after each `add`. */
  currentView(): Responses {
    return { get: (key) => this.get(key), all: () => this.all() };
  }
}
