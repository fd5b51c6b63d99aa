import { memoizePerObject } from '../model/once.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { CheckContext } from './check.js';
import { canResume, type Judging, type Responses } from './judging.js';

/** A generator that several test cases wait for. The first test case that receives an awaited response advances the generator. */
interface SharedGenerator<T> {
  readonly generator: Judging<T>;
  step: IteratorResult<readonly ProbeRequest[], T>;
  /** The error that the generator threw. It is rethrown in every waiting test case. */
  failure?: { readonly error: unknown };
  /** When a stored run record is replayed, the record may lack some of the generator's requests. They are collected here. */
  readonly missingRequests: ProbeRequest[];
}

function advance<T>(shared: SharedGenerator<T>, responses: Responses): void {
  const { step, missingRequests } = shared;
  if (step.done !== true) missingRequests.push(...step.value.filter(({ key }) => responses.lacks?.(key) === true));
  try {
    shared.step = shared.generator.next(responses);
  } catch (error) {
    shared.failure = { error };
  }
}

function start<T>(generator: Judging<T>): SharedGenerator<T> {
  try {
    return { generator, step: generator.next(), missingRequests: [] };
  } catch (error) {
    return { generator, step: { done: false, value: [] }, failure: { error }, missingRequests: [] };
  }
}

function* join<T>(shared: SharedGenerator<T>): Judging<T> {
  for (;;) {
    const { step, failure, missingRequests } = shared;
    const isFinished = failure !== undefined || step.done === true;
    // The replay counts missing requests for each test case, so every test case must yield them.
    if (isFinished && missingRequests.length > 0) yield missingRequests;
    if (failure !== undefined) throw failure.error;
    if (step.done === true) return step.value;
    const responses: Responses = yield step.value;
    const wasAdvancedByOtherCase = shared.step !== step;
    // A generator that yielded an empty list waits for no particular response, so it can always be advanced.
    if (!wasAdvancedByOtherCase && (step.value.length === 0 || canResume(responses, step.value))) advance(shared, responses);
  }
}

/** Memoizes a generator function for one run: calls with the same cache key share one generator. */
export function sharedAcrossCases<S, T>(
  cacheKeyOf: (argument: S) => string,
  createGenerator: (ctx: CheckContext, argument: S) => Judging<T>,
): (ctx: CheckContext, argument: S) => Judging<T> {
  const cacheOf = memoizePerObject((_ctx: CheckContext) => new Map<string, SharedGenerator<T>>());
  return (ctx, argument) => {
    const cache = cacheOf(ctx);
    const cacheKey = cacheKeyOf(argument);
    const shared = cache.get(cacheKey) ?? start(createGenerator(ctx, argument));
    cache.set(cacheKey, shared);
    return join(shared);
  };
}

/** Memoizes a generator function that has no argument: it runs once in a run, and every test case that calls it gets the same value. */
export function oncePerRun<T>(createGenerator: (ctx: CheckContext) => Judging<T>): (ctx: CheckContext) => Judging<T> {
  const sharedOf = memoizePerObject((ctx: CheckContext) => start(createGenerator(ctx)));
  return (ctx) => join(sharedOf(ctx));
}

export const nameAsKey = (name: string): string => name;
