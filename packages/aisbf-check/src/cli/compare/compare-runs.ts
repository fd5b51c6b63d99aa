import type { CaseId } from '../../model/case-id.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { ResultStatus } from '../../model/test-result.js';
import type { Assessment } from '../../run/assess.js';

/** A test case whose result differs between two runs. */
export interface ChangedCase {
  readonly id: CaseId;
  readonly before: ResultStatus;
  readonly after: ResultStatus;
}

/** The findings and test results that changed from one run to another. */
export interface Comparison {
  readonly added: readonly Finding[];
  readonly ongoing: readonly Finding[];
  readonly resolved: readonly Finding[];
  readonly changed: readonly ChangedCase[];
  /** The number of test cases that only one of the runs has. */
  readonly unmatched: number;
}

const findingsNotIn = (findings: readonly Finding[], others: readonly Finding[]): readonly Finding[] => {
  const known = new Set(others.map(fingerprintOf));
  return findings.filter((finding) => !known.has(fingerprintOf(finding)));
};

/** Compares the findings and test cases of two runs of a cluster. */
export function compareRuns(before: Assessment, after: Assessment): Comparison {
  const [earlierFindings, laterFindings] = [before.document.findings, after.document.findings];
  const added = findingsNotIn(laterFindings, earlierFindings);
  const earlierStatuses = new Map(before.view.cells.map(({ id, verdict }) => [id, verdict.status]));
  const common = after.view.cells.filter(({ id }) => earlierStatuses.has(id));
  return {
    added,
    ongoing: laterFindings.filter((finding) => !added.includes(finding)),
    resolved: findingsNotIn(earlierFindings, laterFindings),
    changed: common.flatMap(({ id, verdict: { status } }) => {
      const earlierStatus = earlierStatuses.get(id);
      return earlierStatus === undefined || earlierStatus === status ? [] : [{ id, before: earlierStatus, after: status }];
    }),
    unmatched: before.view.cells.length + after.view.cells.length - 2 * common.length,
  };
}
