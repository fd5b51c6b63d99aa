/** Types that users write values of, as the packages export them: they accept what each released version accepted. */

import type { CheckContext, Check as TodaysCheck } from '../checks/core/check.js';
import type { Judging } from '../checks/core/judging.js';
import type { Claim as TodaysClaim, Rule as TodaysRule } from '../diagnose/rule.js';
import type { RunView } from '../judge/run-view.js';
import type { TestCase } from '../model/test-case.js';
import type { ResultKind, TestResult } from '../model/test-result.js';
import type { EarlierCheck, Seen } from './earlier-check.js';

/** Nothing for a caller, for whom `Open` is `never`. `T` for an implementation: TypeScript compares overloads with their type parameters erased. */
type IfImplemented<Open, T> = Open extends unknown ? T : never;

/**
 * A check: its test cases, and the function that judges them. One interface and no union, so that classes can implement it and callers of
 * `judge` get the result of the form that they call.
 */
export interface Check<K extends ResultKind = ResultKind> extends Omit<TodaysCheck<K>, 'judge'> {
  /** @deprecated Yield the probes in `*judge`. */
  asks?: EarlierCheck['asks'];
  /** @deprecated Return `factors` in the result. */
  factors?: NonNullable<EarlierCheck['factors']>;
  /** @deprecated Only a check with `asks` takes `seen`. Use `*judge(cell, ctx)`. */
  judge<Open = never>(testCase: TestCase, ctx: CheckContext, seen: Seen): TestResult<K> | IfImplemented<Open, Judging<TestResult<K>>>;
  /** Judges a test case: `const observation = yield* observe(probe)`. Equal probes of all test cases are sent once. */
  judge<Open = never>(testCase: TestCase, ctx: CheckContext, ...unused: Seen[]): Judging<TestResult<K>> | NoInfer<Open>;
}

/** What a rule believes: a finding, and the test cases that it accounts for. */
export interface Claim extends TodaysClaim {
  /** @deprecated Ignored: `outranks` in the definition of a finding decides. */
  readonly specificity?: number;
}

/** Makes claims of a judged run. */
export interface Rule extends TodaysRule {
  /** @deprecated Ignored: each claim names its finding. */
  readonly findings?: readonly string[];
  propose(view: RunView): readonly Claim[];
}
