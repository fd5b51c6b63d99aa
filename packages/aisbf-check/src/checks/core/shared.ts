/**
 * Lets test cases share one generator. A `Judging` generator yields the probes (requests) that it waits for and is resumed with the
 * responses so far. It runs against a live cluster, or is replayed against a stored record, which may lack some probes.
 */

import { memoizePerObject } from '../../model/once.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { CheckContext } from './check.js';
import { canResume, type Judging, type Responses } from './judging.js';

/** A generator that several test cases wait for. The first of them to be resumed with a useful response advances it. */
interface SharedWork<T> {
  readonly work: Judging<T>;
  step: IteratorResult<readonly ProbeRequest[], T>;
  /** The error that the generator threw. It is rethrown in every test case that waits for it. */
  failure?: { readonly error: unknown };
  /** The probes that it needed and a replayed record lacks. They count as missing for every test case that uses the result. */
  readonly lacking: ProbeRequest[];
}

/** Resumes the shared generator once. */
function advance<T>(shared: SharedWork<T>, responses: Responses): void {
  const { step, lacking } = shared;
  if (step.done !== true) lacking.push(...step.value.filter(({ key }) => responses.lacks?.(key) === true));
  try {
    shared.step = shared.work.next(responses);
  } catch (error) {
    shared.failure = { error };
  }
}

function begin<T>(work: Judging<T>): SharedWork<T> {
  try {
    return { work, step: work.next(), lacking: [] };
  } catch (error) {
    return { work, step: { done: false, value: [] }, failure: { error }, lacking: [] };
  }
}

/** Follows the shared generator on behalf of one test case, and returns its value or throws its error. */
function* join<T>(shared: SharedWork<T>): Judging<T> {
  for (;;) {
    const { step, failure, lacking } = shared;
    const isFinished = failure !== undefined || step.done === true;
    // Yielding the probes that the record lacks makes the replay count them as missing for this test case too.
    if (isFinished && lacking.length > 0) yield lacking;
    if (failure !== undefined) throw failure.error;
    if (step.done === true) return step.value;
    const responses: Responses = yield step.value;
    const wasAdvancedByOtherCase = shared.step !== step;
    // An empty list waits for no particular probe, so any resumption ends that wait.
    if (!wasAdvancedByOtherCase && (step.value.length === 0 || canResume(responses, step.value))) advance(shared, responses);
  }
}

/**
 * Memoizes a generator function for one run. For example, the test cases of all nodes can share one read of every node's listing, instead
 * of each stepping through all of those reads.
 *
 * @param nameOf returns the cache key for the function's argument (`subject`); calls with the same key share the work
 */
export function sharedAcrossCases<S, T>(
  nameOf: (subject: S) => string,
  createWork: (ctx: CheckContext, subject: S) => Judging<T>,
): (ctx: CheckContext, subject: S) => Judging<T> {
  const worksOf = memoizePerObject((_ctx: CheckContext) => new Map<string, SharedWork<T>>());
  return (ctx, subject) => {
    const works = worksOf(ctx);
    const name = nameOf(subject);
    const known = works.get(name) ?? begin(createWork(ctx, subject));
    works.set(name, known);
    return join(known);
  };
}

/** The `nameOf` function for subjects that are strings. */
export const nameAsKey = (name: string): string => name;
