import { contractOf } from '../../contracts/registry.js';
import { isGeneralEvidence } from '../../contracts/spec-traffic.js';
import { diagnoseFully } from '../../diagnose/diagnose.js';
import type { Cause } from '../../diagnose/diagnosis.js';
import type { Check } from '../../engine/check.js';
import { judgeRecord } from '../../judge/judge.js';
import { isTimingFailure } from '../../judge/observer/timing-failures.js';
import type { Finding } from '../../model/finding.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { RunSnapshot } from '../../runner/interim.js';
import { CERTAIN_AFTER_MS, certainAfterMs, decisiveCases } from './certainty.js';
import { collectEvidence } from './evidence.js';

/** A mere correlation does not count, because a later result may explain the failures. */
export function hasClearSuspect({ finding: { culprits, rivals }, isCorrelation }: Cause): boolean {
  if (isCorrelation === true) return false;
  return culprits.length > 0 && rivals.length === 0;
}

/** A failed spec is never reported early, because a later finding may explain it. */
function withoutSpecTests(record: RunSnapshot['record']): RunSnapshot['record'] {
  const { planned, started } = record;
  if (planned === undefined || started.cluster.specs === undefined) return record;
  const testCases = planned.cells.filter(({ check }) => check !== SPECS_CHECK);
  // Built-in checks can use some requests of specs as evidence.
  return { ...record, planned: { ...planned, cells: testCases }, observations: record.observations.filter(isGeneralEvidence) };
}

export interface Candidate {
  readonly finding: Finding;
  /** The finding counts as certain once every diagnosis has shown it for this long. */
  readonly afterMs: number;
}

/**
 * Diagnoses an unfinished run as if it ended now. Returns the findings with a clear suspect, and how long each must persist to count as certain.
 *
 * @param now decides which waivers still hold
 * @param onlyTiming keeps only findings about late or lost responses
 */
export function candidatesIn(snapshot: RunSnapshot, checks: readonly Check[], now: Date, onlyTiming: boolean): readonly Candidate[] {
  const { record, results } = snapshot;
  const view = { ...judgeRecord(withoutSpecTests(record), checks, contractOf, results), checks };
  const evidence = collectEvidence(view, snapshot, checks);
  const { settled, failed } = evidence;
  if (settled.size === 0 && failed.size === 0) return [];
  const { causes } = diagnoseFully(view, now);
  const isWanted = (cause: Cause): boolean => !onlyTiming || decisiveCases(view, cause).every(isTimingFailure);
  const candidates = causes
    .filter((cause) => hasClearSuspect(cause) && isWanted(cause))
    .map((cause) => {
      const { finding, cases } = cause;
      return { finding, afterMs: certainAfterMs(cause, evidence), hasOneCase: cases.length === 1 };
    });
  // An error that covers several test cases may turn out to explain a single failure too. Findings about one test case wait until that error is likely.
  const widerErrors = candidates.filter(({ finding, hasOneCase }) => !hasOneCase && finding.severity !== 'warning');
  const hasUncertainError = widerErrors.some(({ afterMs }) => afterMs > CERTAIN_AFTER_MS.likely);
  return candidates.map(({ finding, afterMs, hasOneCase }) => ({
    finding,
    afterMs: hasOneCase && hasUncertainError ? CERTAIN_AFTER_MS.never : afterMs,
  }));
}
