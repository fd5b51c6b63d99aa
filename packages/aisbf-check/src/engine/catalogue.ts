import type { TestCase } from '../model/test-case.js';
import type { Check, CheckContext, CostPart, StageOf } from './check.js';

/** What the runner needs to know about the built-in checks. Its caller passes this in, so that the runner imports none of them. */
export interface CheckCatalogue {
  readonly builtInChecks: readonly Check[];
  readonly stageOf: StageOf;
  /** Returns what a test case sends to a healthy cluster, or undefined if that is its upper bound. */
  readonly usualCostOf: (test: TestCase, ctx: CheckContext) => readonly CostPart[] | undefined;
}
