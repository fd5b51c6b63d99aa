/** How often a test case failed. */
export interface CaseRecord {
  readonly testCase: string;
  readonly runs: number;
  readonly failures: number;
  /** How often its result differed from that of the previous run. */
  readonly changes: number;
  /** In ISO 8601, or null if it never passed. */
  readonly lastPassed: string | null;
  readonly lastFailed: string | null;
}

/** The z-score of a two-sided 95% confidence interval. */
const Z = 1.96;

/** Returns a proportion and its 95% confidence interval, from 0 to 1. Wilson's interval (1927) is also valid for few runs. */
export function shareOf(count: number, total: number): { readonly share: number; readonly from: number; readonly to: number } {
  if (total === 0) return { share: 0, from: 0, to: 1 };
  const share = count / total;
  const weight = 1 + Z ** 2 / total;
  const middle = (share + Z ** 2 / (2 * total)) / weight;
  const half = (Z * Math.sqrt((share * (1 - share)) / total + Z ** 2 / (4 * total ** 2))) / weight;
  return { share, from: Math.max(0, middle - half), to: Math.min(1, middle + half) };
}

/** A test case that failed, passed and failed again is flaky; one that failed for a week and was fixed is not. */
export const isFlaky = ({ changes }: CaseRecord): boolean => changes >= 3;
