import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { Check, CheckContext } from './check.js';
import { judgeCase } from './judge-case.js';
import type { Judging, Responses } from './judging.js';

const repeatSuffix = (nth: number): string => ` again-${nth}`;
const REPEAT_SUFFIX = / again-\d+$/;

export const isRepeat = (key: string): boolean => REPEAT_SUFFIX.test(key);

/** A new seed changes prompts and names, so no node has a cached response for them. */
export const contextForRepetition = (ctx: CheckContext, nth: number, unchanged = false): CheckContext =>
  unchanged ? { ...ctx, specRound: nth } : { ...ctx, seed: `${ctx.seed}-${nth}`, isRepetition: true };

/** Reads and chats may be repeated. A login form counts as a read but must not be repeated, because a node locks an account after 10 failures. */
function isRepeatable(request: ProbeRequest): boolean {
  if (request.kind !== 'http') return request.effect === 'read';
  if (request.form !== undefined) return false;
  return request.effect === 'read' || request.chat !== undefined;
}

/** Probes with equal keys are sent only once, so a repetition needs a suffix. Returns undefined for an unrepeatable request. */
function withKeySuffix(request: ProbeRequest, suffix: string): ProbeRequest | undefined {
  const isMultiStep = request.kind === 'bracket' || request.kind === 'convergence';
  if (isMultiStep || !isRepeatable(request)) return undefined;
  const key = `${request.key}${suffix}`;
  if (request.kind !== 'http' || request.chat?.again === undefined) return { ...request, key };
  const { again, ...chat } = request.chat;
  return { ...request, key, chat: { ...chat, again: { ...again, key: `${again.key}${suffix}` } } };
}

/** Hides the suffix, so that the check does not notice the repetition. */
function responsesWithSuffix(responses: Responses, suffix: string): Responses {
  const withoutSuffix = (observation: Observation): Observation => {
    const { question } = observation;
    return { ...observation, question: { ...question, key: question.key.slice(0, -suffix.length) } };
  };
  return {
    get: (key) => {
      const observation = responses.get(`${key}${suffix}`);
      return observation === undefined ? undefined : withoutSuffix(observation);
    },
    all: () => [...responses.all()].filter(({ question }) => question.key.endsWith(suffix)).map(withoutSuffix),
    lacks: (key) => responses.lacks?.(`${key}${suffix}`) === true,
  };
}

/**
 * Repeats a test case with new requests.
 *
 * @param ctx the result of {@link contextForRepetition}; all test cases of a repetition need the same object to share cached results
 * @returns undefined if the test case cannot be repeated
 */
export function* judgeAgain(check: Check, test: TestCase, ctx: CheckContext, nth: number): Judging<TestResult | undefined> {
  const suffix = repeatSuffix(nth);
  const generator = judgeCase(check, test, ctx);
  if (ctx.specRound !== undefined) return yield* generator;
  let step = generator.next();
  while (step.done !== true) {
    const repeatedRequests = step.value.flatMap((request) => withKeySuffix(request, suffix) ?? []);
    const hasUnrepeatableProbe = repeatedRequests.length < step.value.length;
    if (hasUnrepeatableProbe) return undefined;
    const responses: Responses = yield repeatedRequests;
    step = generator.next(responsesWithSuffix(responses, suffix));
  }
  return step.value;
}
