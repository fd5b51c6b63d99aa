import type { Check, CheckContext } from '../engine/check.js';
import type { Responses } from '../engine/judging.js';
import type { CaseId } from '../model/case-id.js';
import type { Factors } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';
import type { Basis } from './basis.js';

/** A test case together with its result. */
export interface JudgedCase {
  readonly id: CaseId;
  /** What was tested: the check, and the node, identity and route that it was applied to. */
  readonly cell: TestCase;
  /** The properties by which the diagnosis groups results, such as the node and the provider. */
  readonly factors: Factors;
  /** The result. */
  readonly verdict: TestResult;
  /** For a failed or inconclusive result: which component sent the deciding response, and with which status. */
  readonly basis?: Basis;
  /** Set if the test case was repeated. `{ failed: 1, of: 3 }` means that 1 of 3 attempts failed. */
  readonly attempts?: { readonly failed: number; readonly of: number };
  /** The results of the attempts after the first. */
  readonly repeats?: readonly TestResult[];
}

/** A run record together with the results that were computed from it. It is the input of the diagnosis and the reports. */
export interface RunView {
  readonly record: RunRecord;
  readonly ctx: CheckContext;
  /** All test cases with their results. */
  readonly cells: readonly JudgedCase[];
  /** The recorded requests and responses, by request key. */
  readonly seen: Responses;
  /** The checks that computed the results. A report reads their prerequisites, to tell the user how to enable skipped tests. */
  readonly checks?: readonly Check[];
  /** If several machines probed the cluster, this has one view for each machine. `cells` then holds the test cases of all of them. */
  readonly vantages?: readonly VantageView[];
  /** Set for the rules of the diagnosis. A spec may be slow by its content, so these tests count only as effects of a failing store. */
  readonly slowSpecs?: readonly JudgedCase[];
}

/** A run as it was seen from one vantage point, which is a machine that probed the cluster. */
export interface VantageView extends RunView {
  readonly vantage: string;
}
