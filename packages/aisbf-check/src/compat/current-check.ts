import type { Check, CheckContext } from '../checks/core/check.js';
import type { Judging } from '../checks/core/judging.js';
import type { TestCase } from '../model/test-case.js';
import type { ResultKind, TestResult } from '../model/test-result.js';
import { type EarlierCheck, isLegacyCheck, type Seen } from './earlier-check.js';
import { judgeLegacyCheck } from './judge-legacy-check.js';

/** Wraps a legacy check so that `judge` supports both forms. With `seen` it calls the original function, and without it returns a generator. */
function wrapLegacyCheck<C extends EarlierCheck>(check: C): C & Check {
  function judge(testCase: TestCase, ctx: CheckContext): Judging<TestResult>;
  function judge(testCase: TestCase, ctx: CheckContext, seen: Seen): TestResult;
  function judge(testCase: TestCase, ctx: CheckContext, seen?: Seen): Judging<TestResult> | TestResult {
    return seen === undefined ? judgeLegacyCheck(check, testCase, ctx) : check.judge(testCase, ctx, seen);
  }
  const wrapped = { ...check, judge };
  // The check's methods may be defined in a class.
  Object.setPrototypeOf(wrapped, Object.getPrototypeOf(check));
  return wrapped;
}

/** Converts a legacy check to the current generator form. A check that already has that form is returned unchanged. */
export const toCurrentCheck = (check: Check | EarlierCheck): Check => (isLegacyCheck(check) ? wrapLegacyCheck(check) : check);

/** Defines a custom check with full type inference. `K` declares the codes and data of its results. */
export function defineCheck<C extends EarlierCheck>(check: C): C & Check;
export function defineCheck<K extends ResultKind = ResultKind>(check: Check<K>): Check<K>;
export function defineCheck(check: Check | EarlierCheck): Check {
  return toCurrentCheck(check);
}
