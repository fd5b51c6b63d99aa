/**
 * What a test means for the verdict, after waivers and filters. Only `failed` and `noResult` keep a run from passing.
 * - `waived`: a waiver or the baseline names it
 * - `warning`: it did not pass, and its severity does not fail the run
 * - `skipped`: it does not apply, or is not required
 * - `deselected`: a filter, the shard or the budget left it out of the plan
 */
export type Standing = 'passed' | 'failed' | 'noResult' | 'waived' | 'warning' | 'skipped' | 'deselected';

export type StandingCounts = Readonly<Record<Standing, number>>;

export const blocksRun = (standing: Standing): boolean => standing === 'failed' || standing === 'noResult';

export function countStandings(tests: readonly { readonly standing: Standing }[]): StandingCounts {
  const counts = { passed: 0, failed: 0, noResult: 0, waived: 0, warning: 0, skipped: 0, deselected: 0 };
  for (const { standing } of tests) counts[standing] += 1;
  return counts;
}
