/**
 * The public versions of the types that users implement. They also accept everything that earlier releases accepted.
 *
 * The method `judge` of a check evaluates one test case, and has two forms. The current form is a generator (`Judging`) that yields
 * probes (requests). The deprecated form lists its probes in `asks`, gets the responses in `seen`, and returns the result directly.
 */

import type { CheckContext, Check as TodaysCheck } from '../checks/core/check.js';
import type { Judging } from '../checks/core/judging.js';
import type { Claim as TodaysClaim, Rule as TodaysRule } from '../diagnose/rule.js';
import type { RunView } from '../judge/run-view.js';
import type { TestCase } from '../model/test-case.js';
import type { ResultKind, TestResult } from '../model/test-result.js';
import type { EarlierCheck, Seen } from './earlier-check.js';

/**
 * Adds `T` to a return type for those who implement the method, but not for those who call it.
 * - In a call, `Open` has its default `never`, so this type is `never` and adds nothing.
 * - When TypeScript checks an implementation against overloads, it replaces `Open` with `any`, so this type is `T`.
 */
type IfImplemented<Open, T> = Open extends unknown ? T : never;

/**
 * A check lists its test cases and evaluates each of them in `judge`. The current and the deprecated form share one interface instead of a union, so
 * that a class can implement it, and so that a caller of `judge` gets the return type of the form that it calls.
 */
export interface Check<K extends ResultKind = ResultKind> extends Omit<TodaysCheck<K>, 'judge'> {
  /** @deprecated Yield the probes in `*judge`. */
  asks?: EarlierCheck['asks'];
  /** @deprecated Return `factors` in the result. */
  factors?: NonNullable<EarlierCheck['factors']>;
  /** @deprecated Only a check with `asks` takes `seen`. Use `*judge(testCase, ctx)`. */
  judge<Open = never>(testCase: TestCase, ctx: CheckContext, seen: Seen): TestResult<K> | IfImplemented<Open, Judging<TestResult<K>>>;
  /** Evaluates a test case, yielding each probe that it needs: `const observation = yield* observe(probe)`. Equal probes of all test cases are sent once. */
  judge<Open = never>(testCase: TestCase, ctx: CheckContext, ...unused: Seen[]): Judging<TestResult<K>> | NoInfer<Open>;
}

/** A finding that a diagnosis rule proposes, with the test cases that it explains. */
export interface Claim extends TodaysClaim {
  /** @deprecated Ignored. The field `outranks` in the definition of a finding now decides between competing findings. */
  readonly specificity?: number;
}

/** A diagnosis rule, which proposes findings from the results of a run. */
export interface Rule extends TodaysRule {
  /** @deprecated Ignored: each claim names its finding. */
  readonly findings?: readonly string[];
  propose(view: RunView): readonly Claim[];
}
