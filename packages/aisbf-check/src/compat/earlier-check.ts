import type { Check, CheckContext } from '../engine/check.js';
import type { Responses } from '../engine/judging.js';
import type { Factors, ProbeRequest } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';

/**
 * The responses received so far, by the key of their probe.
 * @deprecated Yield each probe in `*judge` to get its response: `const { http } = yield* answered(probe)`.
 */
export interface Seen extends Pick<Responses, 'get' | 'all'> {
  /** If true, this object is a frozen snapshot: no response is added while a check reads it. */
  readonly still?: true;
}

/**
 * A check in the legacy form, which came before generator checks. It lists its probes in `asks`, and evaluates all responses at the end.
 * @deprecated Yield the probes in `*judge(testCase, ctx)` instead.
 */
export interface EarlierCheck extends Omit<Check, 'judge' | 'kind' | 'isChatOfEach'> {
  /** Returns the probes to send. It is called again after each round of responses, until it returns no new probe. */
  asks(testCase: TestCase, ctx: CheckContext, seen: Seen): readonly ProbeRequest[];
  /** Evaluates the test case after all responses have arrived. */
  judge(testCase: TestCase, ctx: CheckContext, seen: Seen): TestResult;
  /** Returns what the result depended on besides the test case's own fields, such as the provider. */
  factors?(testCase: TestCase, ctx: CheckContext, seen: Seen): Factors;
}

const isGenerator = (value: unknown): boolean => Object.prototype.toString.call(value) === '[object GeneratorFunction]';

/** A check whose `judge` is a generator has the current form, even if it also has `asks`. */
export const isLegacyCheck = (check: Check | EarlierCheck): check is EarlierCheck => 'asks' in check && !isGenerator(check.judge);
