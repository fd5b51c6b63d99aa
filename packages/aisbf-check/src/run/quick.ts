import { contractOf } from '../contracts/registry.js';
import { diagnoseFully } from '../diagnose/diagnose.js';
import type { Cause } from '../diagnose/diagnosis.js';
import { applyBaseline } from '../diagnose/policy/baseline.js';
import { failsRun } from '../diagnose/policy/exit-code.js';
import type { Check } from '../engine/check.js';
import { judgeRecord } from '../judge/judge.js';
import { isTimingFailure } from '../judge/observer/timing-failures.js';
import { casesWithIds } from '../judge/result-queries.js';
import type { RunView } from '../judge/run-view.js';
import type { IsSettled } from '../probe/run.js';
import type { AssessOptions } from './assess.js';
import { hasClearSuspect } from './early/certain-findings.js';

/** Only watching tells what is behind delays, intermittent failures and lost cache entries. */
function isProven(cause: Cause, view: RunView): boolean {
  const { likely, layer, pattern = 'always' } = cause.finding;
  const needsWatching = layer === 'cache' || pattern !== 'always' || casesWithIds(view, cause.cells).some(isTimingFailure);
  return hasClearSuspect(cause) && cause.isGeneral !== true && likely === undefined && !needsWatching;
}

/** A quick run may end if its first stage tested something, and has proven the cause of whatever fails the run. */
export const createStopRule =
  (checks: readonly Check[], { now, baseline, failOn }: AssessOptions): IsSettled =>
  (record, results) => {
    const view = judgeRecord(record, checks, contractOf, results);
    if (view.cells.some(({ verdict }) => verdict.flaky === true)) return false;
    const notPassed = view.cells.filter(({ verdict }) => verdict.status === 'fail' || verdict.status === 'unknown');
    if (notPassed.length === 0) return view.cells.some(({ verdict }) => verdict.status === 'pass');
    const { causes, explained } = diagnoseFully(view, now);
    const isFailing = ({ finding }: Cause): boolean =>
      (baseline === undefined ? [finding] : applyBaseline([finding], baseline, now)).some((one) => failsRun(one, failOn));
    return notPassed.every(({ id }) => explained.has(id)) && causes.filter(isFailing).every((cause) => isProven(cause, view));
  };
