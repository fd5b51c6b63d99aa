import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { canResume, type Judging, type Responses } from './judging.js';

interface WaitingTask {
  readonly generator: Judging<unknown>;
  awaited: readonly ProbeRequest[];
  steps: number;
  isFinished: boolean;
}

/** Stops a generator that never finishes from keeping the run alive forever. */
const MAX_STEPS = 10_000;
const STEP_LIMIT_MESSAGE = `it still waits for probes after ${MAX_STEPS} steps`;

function distinctProbesIn(lists: Iterable<readonly ProbeRequest[]>): readonly ProbeRequest[] {
  // The test cases of a comparison all yield the same long list. Reading it each time would be quadratic.
  const longLists = new Set<readonly ProbeRequest[]>();
  const probes = new Map<string, ProbeRequest>();
  for (const list of lists) {
    if (list.length > 1) {
      if (longLists.has(list)) continue;
      longLists.add(list);
    }
    for (const probe of list) if (!probes.has(probe.key)) probes.set(probe.key, probe);
  }
  return [...probes.values()];
}

/** Runs generators cooperatively. It sends nothing: its caller sends the returned probes and calls it again. */
export class CheckDriver {
  #waiting: WaitingTask[] = [];
  /** The probe lists that were yielded since probes were last returned to the caller. */
  readonly #newlyAwaited = new Set<readonly ProbeRequest[]>();

  /** Starts a generator. @throws whatever its first step throws */
  add(generator: Judging<unknown>): void {
    const step = generator.next();
    if (step.done === true) return;
    this.#waiting.push({ generator, awaited: step.value, steps: 0, isFinished: false });
    this.#newlyAwaited.add(step.value);
  }

  /**
   * Resumes every generator that can continue. A generator that yielded an empty list is resumed only when no generator waits for a probe.
   * @param onError called for a generator that throws, which is then dropped
   * @returns the distinct awaited probes that have no response yet; an empty list once all generators have finished
   */
  advance(responses: Responses, onError: (generator: Judging<unknown>, error: unknown) => void): readonly ProbeRequest[] {
    this.resumeAll(responses, onError);
    return distinctProbesIn(this.#waiting.map(({ awaited }) => awaited));
  }

  /** Like `advance`, but does not list the probes, which takes long in a large run. Returns false once all generators have finished. */
  resumeAll(responses: Responses, onError: (generator: Judging<unknown>, error: unknown) => void): boolean {
    for (;;) {
      this.#resumeReady(responses, onError);
      this.#newlyAwaited.clear();
      if (this.#waiting.length === 0) return false;
      if (this.#waiting.some(({ awaited }) => awaited.length > 0)) return true;
      this.#step(this.#waiting, responses, onError);
    }
  }

  awaitsAnyOf(keys: ReadonlySet<string>): boolean {
    return this.#waiting.some(({ awaited }) => awaited.some(({ key }) => keys.has(key)));
  }

  /** Like `advance`, but for use while probes are in flight. Returns only newly awaited probes. Generators that yielded an empty list keep waiting. */
  advanceWhileInFlight(responses: Responses, onError: (generator: Judging<unknown>, error: unknown) => void): readonly ProbeRequest[] {
    this.#resumeReady(responses, onError);
    const probes = distinctProbesIn(this.#newlyAwaited);
    this.#newlyAwaited.clear();
    return probes.filter(({ key }) => responses.get(key) === undefined);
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
      runnable = runnable.filter((task) => !task.isFinished && isReady(task.awaited));
    }
  }

  #step(tasks: readonly WaitingTask[], responses: Responses, onError: (generator: Judging<unknown>, error: unknown) => void): void {
    for (const task of tasks) {
      try {
        task.steps += 1;
        if (task.steps > MAX_STEPS) throw new Error(STEP_LIMIT_MESSAGE);
        const step = task.generator.next(responses);
        if (step.done === true) {
          task.isFinished = true;
          continue;
        }
        task.awaited = step.value;
        this.#newlyAwaited.add(step.value);
      } catch (error) {
        task.isFinished = true;
        onError(task.generator, error);
      }
    }
    if (tasks.some((task) => task.isFinished)) this.#waiting = this.#waiting.filter((task) => !task.isFinished);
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
