import type { Finding } from '../model/finding.js';

export const FINDING_LABELS = ['cluster', 'finding', 'title', 'severity', 'layer', 'fix', 'suspects', 'first_check'] as const;

type FindingLabels = Readonly<Record<(typeof FINDING_LABELS)[number], string>>;

/** One time series of the metric `aisbf_check_finding`. */
export interface FindingSeries {
  readonly labels: FindingLabels;
  readonly isWaived: boolean;
}

/** The time series of a finding that an earlier run exported, and that no run has resolved since. */
export interface OpenFinding extends FindingSeries {
  /** The labels for another service, which gets no texts of chats. */
  readonly sharedLabels: FindingLabels;
}

export function findingSeriesOf(
  { id, title, severity, layer, fix, culprits, firstCheck, waived }: Finding,
  cluster: string,
): FindingSeries {
  const suspects = culprits.map(({ factor, level }) => `${factor}:${level}`).join(',');
  return {
    labels: { cluster, finding: id, title, severity, layer: layer ?? '', fix: fix ?? '', suspects, first_check: firstCheck },
    isWaived: waived !== null,
  };
}

export const withSharedLabels = (finding: OpenFinding): OpenFinding => ({ ...finding, labels: finding.sharedLabels });
