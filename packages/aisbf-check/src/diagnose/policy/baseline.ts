import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { severityRank } from '../../model/severity.js';

/** An earlier run whose findings are already known. */
export interface Baseline {
  /** The display name of the file in which that run was recorded. */
  readonly name: string;
  readonly findings: readonly Finding[];
}

/** True if the finding became more severe, or now makes another spec (a test that the user wrote) fail. */
function isWorse(finding: Finding, earlier: Finding): boolean {
  const isMoreSevere = severityRank(finding.severity) > severityRank(earlier.severity);
  const failsNewSpec = (finding.specs ?? []).some((spec) => !earlier.specs?.includes(spec));
  return isMoreSevere || failsNewSpec;
}

/**
 * Marks the findings that the baseline already had as waived: they stay listed, but do not fail the run. A finding is not marked if it became
 * worse, or if it was already waived in the baseline.
 */
export function applyBaseline(findings: readonly Finding[], { name, findings: earlierFindings }: Baseline, now: Date): readonly Finding[] {
  const earlierUnwaived = earlierFindings.filter(({ waived }) => waived === null);
  const earlierByFingerprint = new Map(earlierUnwaived.map((finding) => [fingerprintOf(finding), finding]));
  return findings.map((finding) => {
    const earlier = earlierByFingerprint.get(fingerprintOf(finding));
    const isNew = earlier === undefined || isWorse(finding, earlier);
    if (finding.waived !== null || isNew) return finding;
    const today = now.toISOString().slice(0, 'YYYY-MM-DD'.length);
    return { ...finding, waived: { reason: 'it is not new', expires: today, baseline: name } };
  });
}
