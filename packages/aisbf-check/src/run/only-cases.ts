import type { Check } from '../engine/check.js';
import { type CaseId, caseId } from '../model/case-id.js';

/** Narrows checks to the wanted test cases, and drops the checks that have none of them. */
export function onlyCases(checks: readonly Check[], wanted: ReadonlySet<CaseId>): readonly Check[] {
  // The id of a test case begins with the id of its check.
  const hasWantedCase = (check: Check): boolean => [...wanted].some((id) => id.startsWith(`${check.id}/`));
  return checks.filter(hasWantedCase).map((check) => ({
    ...check,
    // The `cells` function of a check lists its test cases.
    cells: (ctx) => check.cells(ctx).filter((testCase) => wanted.has(caseId(testCase))),
  }));
}
