import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { canResume, type Judging, type Responses } from './judging.js';

interface WaitingTask {
  readonly generator: Judging<unknown>;
  awaited: readonly ProbeRequest[];
  steps: number;
}

/** Stops a generator that never finishes from keeping the run alive forever. */
const MAX_STEPS = 10_000;
const STEP_LIMIT_MESSAGE = `it still waits for probes after ${MAX_STEPS} steps`;

/** Runs generators cooperatively. It sends nothing: its caller sends the returned probes and calls it again. */
export class CheckDriver {
  #waiting: WaitingTask[] = [];
  /** The probe lists that were yielded since probes were last returned to the caller. */
  #newlyAwaited = new Set<readonly ProbeRequest[]>();

  /** Starts a generator. @throws whatever its first step throws */
  add(generator: Judging<unknown>): void {
    const step = generator.next();
    if (step.done === true) return;
    this.#waiting.push({ generator, awaited: step.value, steps: 0 });
    this.#newlyAwaited.add(step.value);
  }

  /**
   * Resumes every generator that can continue. A generator that yielded an empty list is resumed only when no generator waits for a probe.
   * @param onError called for a generator that throws, which is then dropped
   * @returns the distinct awaited probes that have no response yet; an empty list once all generators have finished
   */
  advance(responses: Responses, onError: (generator: Judging<unknown>, error: unknown) => void): readonly ProbeRequest[] {
    for (;;) {
      this.#resumeReady(responses, onError);
      const pending = this.#pendingIn(new Set(this.#waiting.map(({ awaited }) => awaited)), responses);
      if (pending.length > 0) return pending;
      const idle = this.#waiting.filter(({ awaited }) => awaited.length === 0);
      if (idle.length === 0) return [];
      this.#step(idle, responses, onError);
    }
  }

  /** Like `advance`, but for use while probes are in flight. Returns only newly awaited probes. Generators that yielded an empty list keep waiting. */
  advanceWhileInFlight(responses: Responses, onError: (generator: Judging<unknown>, error: unknown) => void): readonly ProbeRequest[] {
    this.#resumeReady(responses, onError);
    return this.#newlyAwaited.size === 0 ? [] : this.#pendingIn(this.#newlyAwaited, responses);
  }

  #resumeReady(responses: Responses, onError: (generator: Judging<unknown>, error: unknown) => void): void {
    // Several generators may yield the same list object, so the readiness of each list is cached.
    const readiness = new Map<readonly ProbeRequest[], boolean>();
    const isReady = (awaited: readonly ProbeRequest[]): boolean => {
      if (awaited.length === 1) return canResume(responses, awaited);
      const isListReady = readiness.get(awaited) ?? canResume(responses, awaited);
      readiness.set(awaited, isListReady);
      return isListReady;
    };
    let runnable = this.#waiting.filter(({ awaited }) => isReady(awaited));
    while (runnable.length > 0) {
      this.#step(runnable, responses, onError);
      const unfinished = new Set(this.#waiting);
      runnable = runnable.filter((task) => unfinished.has(task) && isReady(task.awaited));
    }
  }

  /** Returns the distinct probes in these lists that have no response yet. It also clears `#newlyAwaited`, because these probes will now be sent. */
  #pendingIn(lists: ReadonlySet<readonly ProbeRequest[]>, responses: Responses): readonly ProbeRequest[] {
    this.#newlyAwaited = new Set();
    const pending = new Map<string, ProbeRequest>();
    for (const awaited of lists) {
      for (const request of awaited)
        if (!pending.has(request.key) && responses.get(request.key) === undefined) pending.set(request.key, request);
    }
    return [...pending.values()];
  }

  #step(tasks: readonly WaitingTask[], responses: Responses, onError: (generator: Judging<unknown>, error: unknown) => void): void {
    const finished = new Set<WaitingTask>();
    for (const task of tasks) {
      try {
        task.steps += 1;
        if (task.steps > MAX_STEPS) throw new Error(STEP_LIMIT_MESSAGE);
        const step = task.generator.next(responses);
        if (step.done === true) {
          finished.add(task);
          continue;
        }
        task.awaited = step.value;
        this.#newlyAwaited.add(step.value);
      } catch (error) {
        finished.add(task);
        onError(task.generator, error);
      }
    }
    if (finished.size > 0) this.#waiting = this.#waiting.filter((task) => !finished.has(task));
  }
}

export interface Replayed<T> {
  readonly value: T;
  readonly missing: number;
}

/** Runs a generator against stored responses. @throws if it throws or does not finish */
export function replay<T>(
  generator: Judging<T>,
  responses: Responses,
  placeholderFor: (request: ProbeRequest) => Observation,
): Replayed<T> {
  const placeholders = new Map<string, Observation>();
  const withPlaceholders: Responses = {
    get: (key) => responses.get(key) ?? placeholders.get(key),
    all: () => responses.all(),
    lacks: (key) => placeholders.has(key),
  };
  let step = generator.next();
  for (let steps = 0; steps < MAX_STEPS; steps++) {
    if (step.done === true) return { value: step.value, missing: placeholders.size };
    const awaited = step.value;
    if (!canResume(withPlaceholders, awaited)) for (const request of awaited) placeholders.set(request.key, placeholderFor(request));
    step = generator.next(withPlaceholders);
  }
  throw new Error(STEP_LIMIT_MESSAGE);
}
