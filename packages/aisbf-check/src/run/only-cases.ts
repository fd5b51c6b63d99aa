import type { Check } from '../engine/check.js';
import { type CaseId, caseId } from '../model/case-id.js';

export function onlyCases(checks: readonly Check[], wanted: ReadonlySet<CaseId>): readonly Check[] {
  const hasWantedCase = (check: Check): boolean => [...wanted].some((id) => id.startsWith(`${check.id}/`));
  return checks.filter(hasWantedCase).map((check) => ({
    ...check,
    cells: (ctx) => check.cells(ctx).filter((test) => wanted.has(caseId(test))),
  }));
}
