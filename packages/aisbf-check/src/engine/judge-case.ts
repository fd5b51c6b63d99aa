import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { Check, CheckContext } from './check.js';
import { type Judging, valueOrEarlyResult } from './judging.js';

/**
 * Evaluates one test case of a check. The generator yields the requests that the check wants sent, and returns the test result.
 * A check may also exit early by throwing its result; `valueOrEarlyResult` catches that and returns it.
 */
export function* judgeCase(check: Check, testCase: TestCase, ctx: CheckContext): Judging<TestResult> {
  return yield* valueOrEarlyResult(check.judge(testCase, ctx));
}
