import { notApplicable } from '../engine/results.js';
import type { RunRecord } from '../record/events.js';
import { failedOnlyByTiming } from './observer/timing-failures.js';
import type { JudgedCase } from './run-view.js';

const BECAUSE = 'out-of-time';

export const wasCutShort = ({ result }: JudgedCase): boolean => result.data['because'] === BECAUSE;

/** A delay counts only once further requests have confirmed it, and those may have been skipped. */
const hasProvenFailure = (judged: JudgedCase): boolean => judged.result.status === 'fail' && !failedOnlyByTiming(judged);

/** The clock of a busy node is read from the quick responses that only the watchers are likely to get. */
const neededWatchers = ({ test, result }: JudgedCase, { started }: RunRecord): boolean =>
  test.check === 'clock-skew' && result.data['because'] === 'too-slow' && !started.cluster.require?.includes(test.check);

/** An optional test case that gave way to the time-out has not passed, and is not required. */
export function withoutCutShort(cases: readonly JudgedCase[], record: RunRecord): readonly JudgedCase[] {
  const { ended } = record;
  if (ended?.cutShort === undefined) return cases;
  const ids = new Set(ended.cutShort);
  const result = notApplicable('withheld', 'skipped to end before --timeout', [], { because: BECAUSE });
  const isCut = (judged: JudgedCase): boolean => (ids.has(judged.id) && !hasProvenFailure(judged)) || neededWatchers(judged, record);
  return cases.map((judged) => (isCut(judged) ? { ...judged, result } : judged));
}
