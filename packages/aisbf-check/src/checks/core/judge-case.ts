import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { Check, CheckContext } from './check.js';
import { Ended, type Judging } from './judging.js';

/** Judges one test case to its result, also where the check ended it early. */
export function* judgeCase(check: Check, testCase: TestCase, ctx: CheckContext): Judging<TestResult> {
  // As `resultOf` does: every step of every test case passes through each generator in between.
  try {
    return yield* check.judge(testCase, ctx);
  } catch (error) {
    if (error instanceof Ended) return error.verdict;
    throw error;
  }
}
