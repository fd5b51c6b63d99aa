import type { Check } from '../checks/core/check.js';
import { allChecks } from '../checks/registry.js';
import type { CaseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';

/**
 * Returns the live results of a complete run without failures, so that they can be reused. Otherwise it returns an empty map, and all test cases are
 * evaluated again from the record, so that the run reports exactly what `aisbf-check judge` will. They cannot be evaluated again one by one, because
 * some test cases read the responses of others.
 */
export function reusableResults(
  { planned, ended }: RunRecord,
  checks: readonly Check[],
  results: ReadonlyMap<CaseId, TestResult>,
): ReadonlyMap<CaseId, TestResult> {
  const isComplete = ended !== undefined && ended.interrupted === undefined && results.size === planned?.cells.length;
  // A custom check may depend on more than its responses.
  const areBuiltIn = checks.every((check) => allChecks.includes(check));
  const hasNoFailures = [...results.values()].every(({ status }) => status !== 'fail' && status !== 'unknown');
  return isComplete && areBuiltIn && hasNoFailures ? results : new Map();
}
