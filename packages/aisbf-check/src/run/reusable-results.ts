import type { Check } from '../checks/core/check.js';
import { allChecks } from '../checks/registry.js';
import type { CaseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';

/**
 * Returns the results that were computed during the run, if the final report can reuse them. That is so for a complete run without failures.
 * Otherwise it returns an empty map, and all test cases are evaluated again from the record. The report then equals what `aisbf-check judge` later
 * prints for that record. Reuse is all or nothing, because some test cases read the responses of others.
 */
export function reusableResults(
  { planned, ended }: RunRecord,
  checks: readonly Check[],
  results: ReadonlyMap<CaseId, TestResult>,
): ReadonlyMap<CaseId, TestResult> {
  const hasEndedNormally = ended !== undefined && ended.interrupted === undefined;
  const plannedCaseCount = planned?.cells.length;
  const isComplete = hasEndedNormally && results.size === plannedCaseCount;
  // The result of a custom check may depend on more than the recorded responses, so it is never reused.
  const areBuiltIn = checks.every((check) => allChecks.includes(check));
  const hasNoFailures = [...results.values()].every(({ status }) => status !== 'fail' && status !== 'unknown');
  return isComplete && areBuiltIn && hasNoFailures ? results : new Map();
}
