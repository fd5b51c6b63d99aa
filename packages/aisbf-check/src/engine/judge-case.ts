import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { Check, CheckContext } from './check.js';
import { type Judging, valueOrEarlyResult } from './judging.js';

export function* judgeCase(check: Check, test: TestCase, ctx: CheckContext): Judging<TestResult> {
  return yield* valueOrEarlyResult(check.judge(test, ctx));
}
