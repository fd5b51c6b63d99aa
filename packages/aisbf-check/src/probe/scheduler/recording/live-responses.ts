import type { Responses } from '../../../checks/core/judging.js';
import type { Observation } from '../../../model/observation.js';

/** Observations of a run as they come, by request key; of a request asked twice the later one counts. */
export class LiveResponses implements Responses {
  readonly #byKey = new Map<string, Observation>();
  #told: (() => void) | undefined;
  #next: Promise<void> | undefined;

  add(observation: Observation): void {
    this.#byKey.set(observation.question.key, observation);
    this.#told?.();
    this.#told = undefined;
    this.#next = undefined;
  }

  /** Until the next one comes. */
  next(): Promise<void> {
    this.#next ??= new Promise((resolve) => {
      this.#told = resolve;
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

  /** The same answers, for who looks at them before the next one comes in. */
  look(): Responses {
    return { get: (key) => this.get(key), all: () => this.all() };
  }
}
