import type { Check } from '../checks/core/check.js';
import { type CaseId, caseId } from '../model/case-id.js';

/** Narrows checks to the wanted test cases, and drops the checks that have none of them. */
export const onlyCases = (checks: readonly Check[], wanted: ReadonlySet<CaseId>): readonly Check[] =>
  checks
    .filter(({ id }) => [...wanted].some((wantedId) => wantedId.startsWith(`${id}/`)))
    .map((check) => ({ ...check, cells: (ctx) => check.cells(ctx).filter((testCase) => wanted.has(caseId(testCase))) }));
