import type { Check } from '../../checks/core/check.js';
import { contractOf } from '../../contracts/registry.js';
import { isGeneralEvidence } from '../../contracts/spec-traffic.js';
import { diagnoseFully } from '../../diagnose/diagnose.js';
import type { Cause } from '../../diagnose/diagnosis.js';
import { judgeRecord } from '../../judge/judge.js';
import { isTimingFailure } from '../../judge/observer/timing-failures.js';
import type { Finding } from '../../model/finding.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { Interim } from '../../probe/interim.js';
import { CERTAIN_AFTER_MS, certainAfterMs, decisiveCases } from './certainty.js';
import { collectEvidence } from './evidence.js';

/** A definite finding names a cause and has no alternative. A correlation is only the best fit so far, and a later result may explain it. */
const isDefinite = ({ finding, isCorrelation }: Cause): boolean =>
  isCorrelation !== true && finding.culprits.length > 0 && finding.rivals.length === 0;

/** A finding about specs is never certain early, because a later finding may explain it. So their test cases are left out. */
function withoutSpecTests(record: Interim['record']): Interim['record'] {
  const { planned, started } = record;
  if (planned === undefined || started.cluster.specs === undefined) return record;
  const cells = planned.cells.filter(({ check }) => check !== SPECS_CHECK);
  return { ...record, planned: { ...planned, cells }, observations: record.observations.filter(isGeneralEvidence) };
}

/** A finding of an unfinished run. */
export interface Candidate {
  readonly finding: Finding;
  /** The finding is certain once every inspection has shown it for this long. */
  readonly afterMs: number;
}

/**
 * Diagnoses an unfinished run as if it ended now, and returns its definite findings with the time that each must persist. Test cases that
 * wait for the end of the run take part with the responses so far.
 *
 * @param now decides which waivers still hold
 * @param onlyTiming keeps only findings about late or lost responses
 */
export function candidatesIn(interim: Interim, checks: readonly Check[], now: Date, onlyTiming: boolean): readonly Candidate[] {
  const view = judgeRecord(withoutSpecTests(interim.record), checks, contractOf, interim.verdicts);
  const evidence = collectEvidence(view, interim, checks);
  if (evidence.settled.size + evidence.failed.size === 0) return [];
  const { causes } = diagnoseFully(view, now);
  const candidates = causes
    .filter((cause) => isDefinite(cause) && (!onlyTiming || decisiveCases(view, cause).every(isTimingFailure)))
    .map((cause) => ({ finding: cause.finding, afterMs: certainAfterMs(cause, evidence), hasOneCase: cause.cells.length === 1 }));
  // A failure that is not understood yet may turn out to explain a single failed test case beside it.
  const hasUncertainError = candidates.some(
    ({ finding, afterMs, hasOneCase }) => afterMs > CERTAIN_AFTER_MS.likely && !hasOneCase && finding.severity !== 'warning',
  );
  return candidates.map(({ finding, afterMs, hasOneCase }) => ({
    finding,
    afterMs: hasOneCase && hasUncertainError ? CERTAIN_AFTER_MS.never : afterMs,
  }));
}
