/**
 * Re-evaluates checks against a stored run record. A check is a generator (`Judging`) that yields the probes (requests) that it waits for.
 * A run sends probes in rounds, and records an `Observation` for each: the request (`question`) and its outcome.
 */

import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { CheckDriver } from './check-driver.js';
import type { Judging, Responses } from './judging.js';
import { notSentPlaceholder } from './not-sent.js';

/** The outcome of replaying one generator against a stored record. */
export type Replayed<T> =
  /** `missing` is the number of its probes that the record lacks. */
  { readonly kind: 'value'; readonly value: T; readonly missing: number } | { readonly kind: 'threw'; readonly error: unknown };

/** The responses of a record that the original run had received up to the round being replayed. */
class ResponsesSoFar implements Responses {
  readonly #byKey = new Map<string, Observation>();
  readonly #placeholders = new Map<string, Observation>();

  add(observation: Observation): void {
    this.#byKey.set(observation.question.key, observation);
  }

  addPlaceholder(request: ProbeRequest): void {
    this.#placeholders.set(request.key, notSentPlaceholder(request));
  }

  get(key: string): Observation | undefined {
    return this.#byKey.get(key) ?? this.#placeholders.get(key);
  }

  all(): Iterable<Observation> {
    return this.#byKey.values();
  }

  lacks(key: string): boolean {
    return this.#placeholders.has(key) && !this.#byKey.has(key);
  }
}

/** Runs the generator, and passes its value and the number of its missing probes to `onDone`. */
function* countingMissingProbes<T>(work: Judging<T>, onDone: (replayed: Replayed<T>) => void): Judging<void> {
  const missing = new Set<string>();
  let step = work.next();
  while (step.done !== true) {
    const wanted = step.value;
    const responses: Responses = yield wanted;
    for (const { key, isOptional } of wanted) if (!isOptional && responses.lacks?.(key) === true) missing.add(key);
    step = work.next(responses);
  }
  onDone({ kind: 'value', value: step.value, missing: missing.size });
}

/** The responses of each round of the run, first round first. */
function roundsOf(observations: readonly Observation[]): readonly (readonly Observation[])[] {
  const rounds = new Map<number, Observation[]>();
  for (const observation of observations) {
    const known = rounds.get(observation.round);
    if (known === undefined) rounds.set(observation.round, [observation]);
    else known.push(observation);
  }
  return [...rounds].sort(([a], [b]) => a - b).map(([, round]) => round);
}

/**
 * Replays the generators. They get the responses round by round, as in the original run, so none of them sees a response too early.
 * Once every awaited probe is missing from the rest of the record, those probes count as not sent.
 */
export function replayRounds<T>(generators: readonly Judging<T>[], observations: readonly Observation[]): readonly Replayed<T>[] {
  const results: Replayed<T>[] = [];
  const driver = new CheckDriver();
  const indexOfWork = new Map<Judging<unknown>, number>();
  const onError = (work: Judging<unknown>, error: unknown): void => {
    const index = indexOfWork.get(work);
    if (index !== undefined) results[index] = { kind: 'threw', error };
  };
  for (const [index, work] of generators.entries()) {
    const counted = countingMissingProbes(work, (replayed) => {
      results[index] = replayed;
    });
    indexOfWork.set(counted, index);
    try {
      driver.add(counted);
    } catch (error) {
      onError(counted, error);
    }
  }
  const known = new ResponsesSoFar();
  const rounds = roundsOf(observations);
  const unreplayedKeys = new Set(observations.map(({ question }) => question.key));
  let nextRound = 0;
  for (let pending = driver.advance(known, onError); pending.length > 0; pending = driver.advance(known, onError)) {
    if (pending.some(({ key }) => unreplayedKeys.has(key))) {
      for (const observation of rounds[nextRound] ?? []) {
        known.add(observation);
        unreplayedKeys.delete(observation.question.key);
      }
      nextRound += 1;
    } else {
      for (const request of pending) known.addPlaceholder(request);
    }
  }
  return results;
}
