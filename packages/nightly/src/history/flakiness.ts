export interface CaseFailureCounts {
  readonly testCase: string;
  readonly runs: number;
  readonly failures: number;
  /** How often its result differed from that of the previous run. */
  readonly changes: number;
  /** The time of the last pass in ISO 8601, or null if it never passed. */
  readonly lastPassed: string | null;
  readonly lastFailed: string | null;
}

/** The z-score of a two-sided 95% confidence interval. */
const Z = 1.96;
/** A test case is flaky if its result changed at least this often. Breaking once and being fixed makes only 2 changes. */
const MIN_FLAKY_CHANGES = 3;

/** Returns a proportion and its 95% confidence interval, from 0 to 1. Wilson's interval (1927) is also valid for few runs. */
export function shareWithConfidenceInterval(
  count: number,
  total: number,
): { readonly share: number; readonly from: number; readonly to: number } {
  if (total === 0) return { share: 0, from: 0, to: 1 };
  const share = count / total;
  const denominator = 1 + Z ** 2 / total;
  const centre = (share + Z ** 2 / (2 * total)) / denominator;
  const halfWidth = (Z * Math.sqrt((share * (1 - share)) / total + Z ** 2 / (4 * total ** 2))) / denominator;
  return { share, from: Math.max(0, centre - halfWidth), to: Math.min(1, centre + halfWidth) };
}

export const isFlaky = ({ changes }: CaseFailureCounts): boolean => changes >= MIN_FLAKY_CHANGES;
