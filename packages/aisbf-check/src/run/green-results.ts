import type { Check } from '../checks/core/check.js';
import { allChecks } from '../checks/registry.js';
import type { CaseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';

/**
 * The results of a whole run in which nothing went wrong; else none. Every other run is judged once more from its record, so that it says of a
 * failure exactly what `judge` will. That takes all test cases together: one that waits for the others sees what they were sent.
 */
export function greenResults(
  { planned, ended }: RunRecord,
  checks: readonly Check[],
  results: ReadonlyMap<CaseId, TestResult>,
): ReadonlyMap<CaseId, TestResult> {
  const isWhole = ended !== undefined && ended.interrupted === undefined && results.size === planned?.cells.length;
  // Checks of one's own may read more than their responses.
  const areOurs = checks.every((check) => allChecks.includes(check));
  const isGreen = [...results.values()].every(({ status }) => status !== 'fail' && status !== 'unknown');
  return isWhole && areOurs && isGreen ? results : new Map();
}
