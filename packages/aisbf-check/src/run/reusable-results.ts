import { allChecks } from '../checks/registry.js';
import type { Check } from '../engine/check.js';
import type { CaseId } from '../model/case-id.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';
import { capturesSecret } from '../specs/spec-of.js';

/**
 * Returns the results that were computed during the run, so that the final report need not compute them again. Only a complete run without
 * failures is reused. For any other run the map is empty, so the report is built from the record alone, exactly as `aisbf-check judge` builds it.
 * Reuse is all or nothing, because some test cases read the responses of other test cases.
 */
export function reusableResults(
  { started, planned, ended }: RunRecord,
  checks: readonly Check[],
  results: ReadonlyMap<CaseId, TestResult>,
): ReadonlyMap<CaseId, TestResult> {
  const hasEndedNormally = ended !== undefined && ended.interrupted === undefined;
  const plannedCaseCount = planned?.cells.length;
  const isComplete = hasEndedNormally && results.size === plannedCaseCount;
  // The result of a custom check may depend on more than the recorded responses, so it is never reused.
  const areBuiltIn = checks.every((check) => allChecks.includes(check));
  const hasNoFailures = [...results.values()].every(({ status }) => status !== 'fail' && status !== 'unknown');
  // A captured secret may have changed the record after a result was computed.
  if (planned?.cells.some((test) => capturesSecret(started.cluster, test))) return new Map();
  return isComplete && areBuiltIn && hasNoFailures ? results : new Map();
}
