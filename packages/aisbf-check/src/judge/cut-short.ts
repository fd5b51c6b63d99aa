import { notApplicable } from '../engine/results.js';
import type { RunRecord } from '../record/events.js';
import { failedOnlyByTiming } from './observer/timing-failures.js';
import type { JudgedCase } from './run-view.js';

const BECAUSE = 'out-of-time';

export const wasCutShort = ({ verdict }: JudgedCase): boolean => verdict.data['because'] === BECAUSE;

/** A delay counts only once further requests have confirmed it, and those may have been skipped. */
const hasProvenFailure = (testCase: JudgedCase): boolean => testCase.verdict.status === 'fail' && !failedOnlyByTiming(testCase);

/** The clock of a busy node is read from the quick responses that only the watchers are likely to get. */
const neededWatchers = ({ cell, verdict }: JudgedCase, { started }: RunRecord): boolean =>
  cell.check === 'clock-skew' && verdict.data['because'] === 'too-slow' && !started.cluster.require?.includes(cell.check);

/** An optional test case that gave way to the time-out has not passed, and is not required. */
export function withoutCutShort(cases: readonly JudgedCase[], record: RunRecord): readonly JudgedCase[] {
  const { ended } = record;
  if (ended?.cutShort === undefined) return cases;
  const ids = new Set(ended.cutShort);
  const verdict = notApplicable('withheld', 'skipped to end before --timeout', [], { because: BECAUSE });
  const isCut = (testCase: JudgedCase): boolean =>
    (ids.has(testCase.id) && !hasProvenFailure(testCase)) || neededWatchers(testCase, record);
  return cases.map((testCase) => (isCut(testCase) ? { ...testCase, verdict } : testCase));
}
