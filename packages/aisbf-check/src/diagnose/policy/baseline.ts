import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { severityRank } from '../../model/severity.js';

/** An earlier run whose findings are already known. */
export interface Baseline {
  /** The display name of its record. */
  readonly name: string;
  readonly findings: readonly Finding[];
}

const isWorse = (finding: Finding, earlier: Finding): boolean =>
  severityRank(finding.severity) > severityRank(earlier.severity) || (finding.specs ?? []).some((spec) => !earlier.specs?.includes(spec));

/**
 * Marks findings that the baseline has too, as a waiver does: they stay listed and fail nothing. A finding is new if it became more severe,
 * if it now makes another spec fail, or if the baseline waived it.
 */
export function applyBaseline(findings: readonly Finding[], { name, findings: known }: Baseline, now: Date): readonly Finding[] {
  const before = new Map(known.filter(({ waived }) => waived === null).map((finding) => [fingerprintOf(finding), finding]));
  return findings.map((finding) => {
    const same = before.get(fingerprintOf(finding));
    if (finding.waived !== null || same === undefined || isWorse(finding, same)) return finding;
    return { ...finding, waived: { reason: 'it is not new', expires: now.toISOString().slice(0, 10), baseline: name } };
  });
}
