import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { CheckDriver } from './check-driver.js';
import type { Judging, Responses } from './judging.js';
import { notSentPlaceholder } from './not-sent.js';

/** The outcome of replaying one check. `missing` is the number of its requests that the record lacks. */
export type Replayed<T> =
  { readonly kind: 'value'; readonly value: T; readonly missing: number } | { readonly kind: 'threw'; readonly error: unknown };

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

function* countingMissingRequests<T>(check: Judging<T>, onDone: (replayed: Replayed<T>) => void): Judging<void> {
  const missingKeys = new Set<string>();
  let step = check.next();
  while (step.done !== true) {
    const requests = step.value;
    const responses: Responses = yield requests;
    for (const { key, isOptional } of requests) if (!isOptional && responses.lacks?.(key) === true) missingKeys.add(key);
    step = check.next(responses);
  }
  onDone({ kind: 'value', value: step.value, missing: missingKeys.size });
}

function roundsOf(observations: readonly Observation[]): readonly (readonly Observation[])[] {
  const rounds = new Map<number, Observation[]>();
  for (const observation of observations) {
    const sameRound = rounds.get(observation.round);
    if (sameRound === undefined) rounds.set(observation.round, [observation]);
    else sameRound.push(observation);
  }
  return [...rounds].sort(([a], [b]) => a - b).map(([, round]) => round);
}

/**
 * Replays the checks. They get the responses round by round, as in the original run, so no check sees a response too early.
 * If no remaining round holds any of the awaited requests, these requests count as not sent.
 */
export function replayRounds<T>(checks: readonly Judging<T>[], observations: readonly Observation[]): readonly Replayed<T>[] {
  const results: Replayed<T>[] = [];
  const driver = new CheckDriver();
  const indexOfCheck = new Map<Judging<unknown>, number>();
  const onError = (check: Judging<unknown>, error: unknown): void => {
    const index = indexOfCheck.get(check);
    if (index !== undefined) results[index] = { kind: 'threw', error };
  };
  for (const [index, check] of checks.entries()) {
    const counted = countingMissingRequests(check, (replayed) => {
      results[index] = replayed;
    });
    indexOfCheck.set(counted, index);
    try {
      driver.add(counted);
    } catch (error) {
      onError(counted, error);
    }
  }
  const responses = new ResponsesSoFar();
  const rounds = roundsOf(observations);
  const unreplayedKeys = new Set(observations.map(({ question }) => question.key));
  let nextRound = 0;
  while (driver.resumeAll(responses, onError)) {
    if (driver.awaitsAnyOf(unreplayedKeys)) {
      for (const observation of rounds[nextRound] ?? []) {
        responses.add(observation);
        unreplayedKeys.delete(observation.question.key);
      }
      nextRound += 1;
    } else {
      for (const request of driver.advance(responses, onError)) responses.addPlaceholder(request);
    }
  }
  return results;
}
