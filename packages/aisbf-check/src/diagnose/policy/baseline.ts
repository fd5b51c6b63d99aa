import { isEqual } from 'es-toolkit';
import type { Finding, SpecFailure } from '../../model/finding.js';
import { fingerprintOf, includesFinding } from '../../model/fingerprint.js';
import { severityRank } from '../../model/severity.js';
import { withUncovered } from './spec-failures.js';

/** An earlier run whose findings are already known. */
export interface Baseline {
  /** The display name of the file in which that run was recorded. */
  readonly name: string;
  readonly findings: readonly Finding[];
}

function isWorse(finding: Finding, earlier: Finding): boolean {
  const isMoreSevere = severityRank(finding.severity) > severityRank(earlier.severity);
  const failsNewSpec = (finding.specs ?? []).some((spec) => !earlier.specs?.includes(spec));
  return isMoreSevere || failsNewSpec;
}

/** All server errors count as one failure, because the same outage gives 500 on one day and 503 on the next. */
const failureKey = ({ spec, expectation, status = 0 }: SpecFailure): string => JSON.stringify([spec, expectation, Math.min(status, 500)]);

/** The JSON document of an earlier version names no expectations, and so covers all of them. */
function newFailures({ unmet = [] }: Finding, earlier: Finding): readonly SpecFailure[] {
  const known = new Set((earlier.unmet ?? unmet).map(failureKey));
  return unmet.filter((failure) => !known.has(failureKey(failure)));
}

/** Equal findings for several nodes or identities are one, so the baseline may have this one with more suspects, or in parts. */
function earlierFormOf(finding: Finding, earlier: readonly Finding[]): Finding | undefined {
  const fingerprint = fingerprintOf(finding);
  const whole =
    earlier.find((one) => fingerprintOf(one) === fingerprint) ?? earlier.find((one) => includesFinding(fingerprintOf(one), fingerprint));
  if (whole !== undefined) return whole;
  const parts = earlier.filter((one) => includesFinding(fingerprint, fingerprintOf(one)));
  const isKnown = finding.culprits.every((suspect) => parts.some(({ culprits }) => culprits.some((other) => isEqual(other, suspect))));
  const [first] = parts;
  const unmet = parts.flatMap((part) => part.unmet ?? []);
  return isKnown && first ? { ...first, specs: parts.flatMap(({ specs = [] }) => specs), ...(unmet.length > 0 && { unmet }) } : undefined;
}

/**
 * Marks the findings that the baseline already had as waived: they stay listed, but do not fail the run. A finding is not marked if it became
 * worse, if a spec fails at another expectation, or if it was already waived in the baseline.
 */
export function applyBaseline(findings: readonly Finding[], baseline: Baseline, now: Date): readonly Finding[] {
  const earlierUnwaived = baseline.findings.filter(({ waived }) => waived === null);
  return findings.map((finding) => {
    const earlier = earlierFormOf(finding, earlierUnwaived);
    const isNew = earlier === undefined || isWorse(finding, earlier);
    if (finding.waived !== null || isNew) return finding;
    const uncovered = newFailures(finding, earlier);
    if (uncovered.length > 0) return withUncovered(finding, 'baseline', uncovered);
    const today = now.toISOString().slice(0, 'YYYY-MM-DD'.length);
    return { ...finding, waived: { reason: 'it is not new', expires: today, baseline: baseline.name } };
  });
}
