import { isGeneralEvidence } from '../../contracts/spec-traffic.js';
import type { Observation } from '../../model/observation.js';
import { oncePer } from '../../model/once.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { ProbeResult } from '../../model/test-result.js';
import { asAskedToday } from './as-asked-today.js';

/** What came of the probes of a run so far. */
export interface Responses {
  /** By the probe's key. */
  get(key: string): Observation | undefined;
  all(): Iterable<Observation>;
  /** Of a record: whether it lacks the probe, so that what is given for it was made up. Left out: it lacks none. */
  lacks?(key: string): boolean;
}

/**
 * Work that needs probes. It yields those that it waits for, and goes on when at least one of them has a result; an empty list waits until no
 * other work waits for a probe. It reads nothing of the world but what it is given back, so the runner drives it while it probes, and `judge`
 * replays it over a record.
 */
export type Judging<T> = Generator<readonly ProbeRequest[], T, Responses>;

/** Thrown by {@link end}. No Error, for nothing is wrong. */
export class Ended {
  constructor(readonly verdict: ProbeResult) {}
}

/** Ends the test case here, with this result. Whoever can go on without the value calls {@link attempt}. */
export function end(result: ProbeResult): never {
  throw new Ended(result);
}

/** A value, or the result with which the test case would have ended. */
export type Attempt<T> = { readonly kind: 'value'; readonly value: T } | { readonly kind: 'ended'; readonly verdict: ProbeResult };

/** Does work that may end the test case, and tells what came of it instead. */
export function* attempt<T>(work: Judging<T>): Judging<Attempt<T>> {
  try {
    return { kind: 'value', value: yield* work };
  } catch (error) {
    if (error instanceof Ended) return { kind: 'ended', verdict: error.verdict };
    throw error;
  }
}

/** Does work that gives a result, and gives the one with which it ended the test case as its own. */
export function* resultOf<T>(work: Judging<T>): Judging<T | ProbeResult> {
  const outcome = yield* attempt(work);
  return outcome.kind === 'value' ? outcome.value : outcome.verdict;
}

/** Sends a probe, and waits for what comes of it. */
export function* observe(request: ProbeRequest): Judging<Observation> {
  const wanted = [request];
  for (;;) {
    const responses: Responses = yield wanted;
    const observation = responses.get(request.key);
    if (observation !== undefined) return asAskedToday(request, observation);
  }
}

/** Sends probes at the same time, and waits for all of them. Their order is kept. */
export function* observeAll(requests: readonly ProbeRequest[]): Judging<readonly Observation[]> {
  const found = new Map<string, Observation>();
  for (let open = requests; open.length > 0; open = open.filter(({ key }) => !found.has(key))) {
    const responses: Responses = yield open;
    for (const request of open) {
      const observation = responses.get(request.key);
      if (observation !== undefined) found.set(request.key, asAskedToday(request, observation));
    }
  }
  return requests.flatMap(({ key }) => found.get(key) ?? []);
}

/** Returns the responses without those of specs that say nothing about the cluster. They can still be found by their keys. */
export const generalEvidenceIn = oncePer(
  (responses: Responses): Responses => ({
    get: (key) => responses.get(key),
    all: () => [...responses.all()].filter(isGeneralEvidence),
    ...(responses.lacks && { lacks: responses.lacks.bind(responses) }),
  }),
);

/** Waits until no other work waits for a probe, and gives all that came of the run by then: for what is judged over everybody's probes. */
export function* afterAll(): Judging<Responses> {
  return generalEvidenceIn(yield []);
}

/** Whether work that waits for these can go on. */
export const canGoOn = (responses: Responses, wanted: readonly ProbeRequest[]): boolean =>
  wanted.some(({ key }) => responses.get(key) !== undefined);

/**
 * Does several things side by side: their probes are sent together, and each goes on by itself. Ends with the first that ends the test case.
 */
export function* together<T>(works: Iterable<Judging<T>>): Judging<readonly T[]> {
  const parts = [...works].map((work) => ({ work, step: work.next() }));
  for (;;) {
    const wanted = parts.flatMap(({ step }) => (step.done === true ? [] : [step.value]));
    if (wanted.length === 0) return parts.flatMap(({ step }) => (step.done === true ? [step.value] : []));
    const open = wanted.flat();
    const responses: Responses = yield open;
    for (const part of parts) {
      while (part.step.done !== true && (open.length === 0 || canGoOn(responses, part.step.value))) {
        part.step = part.work.next(responses);
        if (open.length === 0) break;
      }
    }
  }
}
