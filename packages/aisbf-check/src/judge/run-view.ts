import type { Check, CheckContext } from '../checks/core/check.js';
import type { Responses } from '../checks/core/judging.js';
import type { CaseId } from '../model/case-id.js';
import type { Factors } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';
import type { Basis } from './basis.js';

/** A test case (`cell`) with its result (`verdict`). */
export interface JudgedCase {
  readonly id: CaseId;
  readonly cell: TestCase;
  readonly factors: Factors;
  readonly verdict: TestResult;
  /** The responses behind a failed or inconclusive result. */
  readonly basis?: Basis;
  /** If the test case was repeated, it failed in `failed` out of `of` attempts. */
  readonly attempts?: { readonly failed: number; readonly of: number };
}

/** A run record with the result of each test case (`cells`) and all responses (`seen`). It is the input of the diagnosis and the reports. */
export interface RunView {
  readonly record: RunRecord;
  readonly ctx: CheckContext;
  readonly cells: readonly JudgedCase[];
  readonly seen: Responses;
  /** The checks that judged the run. A report uses them to say what is needed to test more. */
  readonly checks?: readonly Check[];
  /** If several machines probed the cluster, this has one view for each. Their test cases together are those of this view. */
  readonly vantages?: readonly VantageView[];
}

/** A run as it was seen from one vantage point, which is a machine that probed the cluster. */
export interface VantageView extends RunView {
  readonly vantage: string;
}
