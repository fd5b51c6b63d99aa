import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { Check, CheckContext } from './check.js';
import { type Judging, resultOf } from './judging.js';

/** Evaluates one test case and returns its result, even if the check exits early with `end()`. */
export function* judgeCase(check: Check, testCase: TestCase, ctx: CheckContext): Judging<TestResult> {
  return yield* resultOf(check.judge(testCase, ctx));
}
