import type { Check, CheckContext } from '../engine/check.js';
import type { Judging } from '../engine/judging.js';
import type { TestCase } from '../model/test-case.js';
import type { ResultKind, TestResult } from '../model/test-result.js';
import { type EarlierCheck, isLegacyCheck, type Seen } from './earlier-check.js';
import { judgeLegacyCheck } from './judge-legacy-check.js';

/** Wraps a legacy check so that `judge` can be called in both forms. The number of arguments selects the form. */
function wrapLegacyCheck<C extends EarlierCheck>(check: C): C & Check {
  function judge(testCase: TestCase, ctx: CheckContext): Judging<TestResult>;
  function judge(testCase: TestCase, ctx: CheckContext, responses: Seen): TestResult;
  function judge(testCase: TestCase, ctx: CheckContext, responses?: Seen): Judging<TestResult> | TestResult {
    return responses === undefined ? judgeLegacyCheck(check, testCase, ctx) : check.judge(testCase, ctx, responses);
  }
  const wrapped = { ...check, judge };
  // The spread does not copy the methods of a class instance, so the prototype is kept too.
  Object.setPrototypeOf(wrapped, Object.getPrototypeOf(check));
  return wrapped;
}

export const toCurrentCheck = (check: Check | EarlierCheck): Check => (isLegacyCheck(check) ? wrapLegacyCheck(check) : check);

/** Defines a custom check with full type inference. `K` declares the codes and data of its results. */
export function defineCheck<C extends EarlierCheck>(check: C): C & Check;
export function defineCheck<K extends ResultKind = ResultKind>(check: Check<K>): Check<K>;
export function defineCheck(check: Check | EarlierCheck): Check {
  return toCurrentCheck(check);
}
