import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';

export interface Diagnosis {
  /** Most severe first; of equals those not waived, then those that account for more. */
  readonly findings: readonly Finding[];
  /** Test cases that some finding accounts for, red, unknown and not evaluated ones. */
  readonly explained: ReadonlySet<CaseId>;
}

/** A finding and the test cases it accounts for. */
export interface Cause {
  readonly finding: Finding;
  readonly cells: readonly CaseId[];
  /** Those of them that name it; left out: all. */
  readonly restsOn?: readonly CaseId[] | undefined;
  /** Present if failure rates locate it, and nothing names it. */
  readonly isCorrelation?: true;
  /** Present if a pattern locates it, and no definition says more than that requests fail there. */
  readonly isGeneral?: true;
}
