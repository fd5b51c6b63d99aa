/**
 * The public versions of the types that users implement. They also accept everything that earlier releases accepted.
 */

import type { Claim as CurrentClaim, Rule as CurrentRule } from '../diagnose/rule.js';
import type { CheckContext, Check as CurrentCheck } from '../engine/check.js';
import type { Judging } from '../engine/judging.js';
import type { RunView } from '../judge/run-view.js';
import type { TestCase } from '../model/test-case.js';
import type { ResultKind, TestResult } from '../model/test-result.js';
import type { EarlierCheck, Seen } from './earlier-check.js';

/**
 * Lets an implementation of an overloaded method return `T`, while callers never see `T` in the return type.
 * - In a call, the type parameter `Open` has its default `never`. This type is then `never`, and adds nothing to a union.
 * - When TypeScript compares an implementation with the overloads, it sets the type parameter to `any`. This type is then `T`.
 */
type IfImplemented<Open, T> = Open extends unknown ? T : never;

/**
 * A check lists its test cases and evaluates each of them in `judge`. The two forms of `judge` are overloads in one interface, because a
 * class cannot implement a union. The overloads also give a caller the exact return type of each form.
 */
export interface Check<K extends ResultKind = ResultKind> extends Omit<CurrentCheck<K>, 'judge'> {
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
export interface Claim extends CurrentClaim {
  /** @deprecated Ignored. The field `outranks` in the definition of a finding now decides between competing findings. */
  readonly specificity?: number;
}

/** A diagnosis rule, which proposes findings from the results of a run. */
export interface Rule extends CurrentRule {
  /** @deprecated Ignored: each claim names its finding. */
  readonly findings?: readonly string[];
  propose(view: RunView): readonly Claim[];
}
