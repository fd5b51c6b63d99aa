import type { Check, CheckContext } from '../checks/core/check.js';
import type { Responses } from '../checks/core/judging.js';
import type { CaseId } from '../model/case-id.js';
import type { Factors } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';
import type { Basis } from './basis.js';

export interface JudgedCase {
  readonly id: CaseId;
  readonly cell: TestCase;
  readonly factors: Factors;
  readonly verdict: TestResult;
  /** What a failed or inconclusive result stands on. */
  readonly basis?: Basis;
  /** Of a test case that was judged several times: how often, and how often it failed. */
  readonly attempts?: { readonly failed: number; readonly of: number };
}

/** A record, judged: all that rules, attribution and reports look at. */
export interface RunView {
  readonly record: RunRecord;
  readonly ctx: CheckContext;
  readonly cells: readonly JudgedCase[];
  readonly seen: Responses;
  /** Those that judged it. A report asks them what they would need to test more. */
  readonly checks?: readonly Check[];
  /** Of a run from several places: what was seen from each. Their test cases are those of this view. */
  readonly vantages?: readonly VantageView[];
}

/** A run as it was seen from one place. */
export interface VantageView extends RunView {
  readonly vantage: string;
}
