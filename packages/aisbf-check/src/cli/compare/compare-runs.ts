import type { CaseId } from '../../model/case-id.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { ResultStatus } from '../../model/test-result.js';
import type { Assessment } from '../../run/assess.js';
import { chosenRun, earlierFinding, type FindingState, findingStateIn } from '../../run/repair/finding-state.js';

export interface ChangedCase {
  readonly id: CaseId;
  readonly before: ResultStatus;
  readonly after: ResultStatus;
}

export interface Comparison {
  readonly added: readonly Finding[];
  /** These include an earlier finding whose provider failed again in the same way. */
  readonly ongoing: readonly Finding[];
  readonly resolved: readonly Finding[];
  /** Findings that are gone although their tests did not pass. It is left out if there are none. */
  readonly untested?: readonly Finding[];
  readonly changed: readonly ChangedCase[];
  /** The number of test cases that only one of the runs has. */
  readonly unmatched: number;
}

const findingsNotIn = (findings: readonly Finding[], excluded: readonly Finding[]): readonly Finding[] => {
  const excludedFingerprints = new Set(excluded.map(fingerprintOf));
  return findings.filter((finding) => !excludedFingerprints.has(fingerprintOf(finding)));
};

export function compareRuns(before: Assessment, after: Assessment): Comparison {
  const [earlierFindings, laterFindings] = [before.document.findings, after.document.findings];
  const added = findingsNotIn(laterFindings, earlierFindings);
  const [earlierCases, laterCases] = [before.view.cases, after.view.cases];
  const earlierStatuses = new Map(earlierCases.map(({ id, result }) => [id, result.status]));
  const common = laterCases.filter(({ id }) => earlierStatuses.has(id));
  const onlyEarlierCount = earlierCases.length - common.length;
  const onlyLaterCount = laterCases.length - common.length;
  // A finding with other suspects is listed as added, so it stands for no earlier one.
  const later = chosenRun(after, []);
  const gone = findingsNotIn(earlierFindings, laterFindings);
  const states = gone.map((finding) => ({ finding, state: findingStateIn(later, earlierFinding(finding, before)).state }));
  const goneAnd = (...wanted: readonly FindingState['state'][]) =>
    states.filter(({ state }) => wanted.includes(state)).map(({ finding }) => finding);
  const untested = goneAnd('untested');
  return {
    added,
    ongoing: [...laterFindings.filter((finding) => !added.includes(finding)), ...goneAnd('ongoing')],
    resolved: goneAnd('fixed', 'removed'),
    ...(untested.length > 0 && { untested }),
    changed: common.flatMap(({ id, result: { status } }) => {
      const earlierStatus = earlierStatuses.get(id);
      return earlierStatus === undefined || earlierStatus === status ? [] : [{ id, before: earlierStatus, after: status }];
    }),
    unmatched: onlyEarlierCount + onlyLaterCount,
  };
}
