import { casesOf } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { ResultStatus } from '../model/test-result.js';
import type { CheckSummary } from './document.js';

/** Worst first: how results of test cases merge into the result of a check. */
const MERGE_ORDER = ['fail', 'unknown', 'not-evaluated', 'pass'] as const satisfies readonly ResultStatus[];

/** Merges results; undefined where there is none with an effect (only `not-applicable` ones, or nothing at all). */
export function mergeStatuses(statuses: readonly ResultStatus[]): ResultStatus | undefined {
  return MERGE_ORDER.find((status) => statuses.includes(status));
}

/** The reason most test cases of that status give, the first one met where there is a tie. */
function commonestReason(cases: readonly JudgedCase[], status: ResultStatus): string | null {
  const counts = new Map<string, number>();
  for (const { verdict } of cases) {
    if (verdict.status === status) counts.set(verdict.reason, (counts.get(verdict.reason) ?? 0) + 1);
  }
  const [first] = [...counts].sort((a, b) => b[1] - a[1]);
  return first?.[0] ?? null;
}

function summaryOf(view: RunView, id: string): CheckSummary {
  const cases = casesOf(view, id);
  const count = (status: ResultStatus) => cases.filter(({ verdict }) => verdict.status === status).length;
  const counts = { pass: count('pass'), fail: count('fail'), unknown: count('unknown'), notEvaluated: count('not-evaluated') };
  const merged = mergeStatuses(cases.map(({ verdict }) => verdict.status));
  if (merged !== undefined) {
    // A failure's reason is told by the findings, which know the cause.
    const reason = merged === 'pass' || merged === 'fail' ? null : commonestReason(cases, merged);
    return { id, verdict: merged, cells: counts, reason };
  }
  const why = view.record.planned?.notApplicable.find(({ check }) => check === id)?.why ?? commonestReason(cases, 'not-applicable');
  const left = view.record.planned === undefined ? 'the run ended before this check was planned' : 'none of its test cases is selected';
  return why === null || why === undefined
    ? { id, verdict: 'not-evaluated', cells: counts, reason: left }
    : { id, verdict: 'not-applicable', cells: counts, reason: why };
}

/** One line per check of the run, in the order in which the run listed them. Of a shard: of those that it has test cases of. */
export function summarizeChecks(view: RunView): readonly CheckSummary[] {
  const { checks, shard } = view.record.started;
  return checks.filter(({ id }) => shard === undefined || casesOf(view, id).length > 0).map(({ id }) => summaryOf(view, id));
}
