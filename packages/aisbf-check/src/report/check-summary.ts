import type { Check } from '../engine/check.js';
import { casesOfCheck } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { ResultStatus } from '../model/test-result.js';
import { isLeftOut } from '../record/gaps.js';
import { hasRemedy } from './remedies.js';

/** The combined result of all test cases of one check. */
export interface CheckSummary {
  /** The id of the check, such as `shared-cache`. */
  readonly id: string;
  /** The worst result of its test cases. */
  readonly verdict: ResultStatus;
  /** The number of test cases ("cells") with each result. `unknown` means inconclusive, and `notEvaluated` means skipped. */
  readonly cells: { readonly pass: number; readonly fail: number; readonly unknown: number; readonly notEvaluated: number };
  /** Why the check was inconclusive, skipped or not applicable. It is null if the check passed or failed. */
  readonly reason: string | null;
  /** For a check that was inconclusive or skipped: whether `reason` names a setting or an option to add. Older documents lack it. */
  readonly hasRemedy?: boolean;
}

const STATUSES_WORST_FIRST = ['fail', 'unknown', 'not-evaluated', 'pass'] as const satisfies readonly ResultStatus[];

export function mergeStatuses(statuses: readonly ResultStatus[]): ResultStatus | undefined {
  return STATUSES_WORST_FIRST.find((status) => statuses.includes(status));
}

/** The earliest reason wins a tie. */
function commonestReason(cases: readonly JudgedCase[], status: ResultStatus): string | null {
  const counts = new Map<string, number>();
  for (const { result } of cases) {
    if (result.status === status) counts.set(result.reason, (counts.get(result.reason) ?? 0) + 1);
  }
  const [mostFrequent] = [...counts].sort(([, countA], [, countB]) => countB - countA);
  if (mostFrequent === undefined) return null;
  const [reason] = mostFrequent;
  return reason;
}

function summaryOf(view: RunView, id: string, checks: readonly Check[]): CheckSummary {
  const cases = casesOfCheck(view, id);
  const count = (status: ResultStatus) => cases.filter(({ result }) => result.status === status).length;
  const counts = { pass: count('pass'), fail: count('fail'), unknown: count('unknown'), notEvaluated: count('not-evaluated') };
  const worstStatus = mergeStatuses(cases.map(({ result }) => result.status));
  // A failed check has no reason here, because the findings state the cause.
  if (worstStatus === 'pass' || worstStatus === 'fail') return { id, verdict: worstStatus, cells: counts, reason: null };
  if (worstStatus !== undefined) {
    const reason = commonestReason(cases, worstStatus);
    const quotedCase = cases.find(({ result }) => result.reason === reason);
    return { id, verdict: worstStatus, cells: counts, reason, hasRemedy: quotedCase !== undefined && hasRemedy(quotedCase, checks) };
  }
  // The check has no applicable test case. The reason is in the plan, or else in the results of its test cases.
  const { planned } = view.record;
  const reasonInPlan = planned?.notApplicable.find(({ check }) => check === id)?.why;
  const notApplicableReason = reasonInPlan ?? commonestReason(cases, 'not-applicable');
  if (notApplicableReason !== null) return { id, verdict: 'not-applicable', cells: counts, reason: notApplicableReason };
  if (isLeftOut(view.record, id)) return { id, verdict: 'not-evaluated', cells: counts, reason: 'skipped by --quick', hasRemedy: true };
  const skipReason = planned === undefined ? 'the run ended before this check was planned' : 'none of its tests is selected';
  return { id, verdict: 'not-evaluated', cells: counts, reason: skipReason, hasRemedy: false };
}

/** A shard lists only the checks that it has test cases for. */
export function summarizeChecks(view: RunView, loadedChecks: readonly Check[]): readonly CheckSummary[] {
  const { checks, shard } = view.record.started;
  return checks
    .filter(({ id }) => shard === undefined || casesOfCheck(view, id).length > 0)
    .map(({ id }) => summaryOf(view, id, loadedChecks));
}
