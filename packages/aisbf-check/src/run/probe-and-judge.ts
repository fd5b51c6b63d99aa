import { contractOf } from '../contracts/registry.js';
import { casesToRepeat } from '../diagnose/cases-to-repeat.js';
import type { Check } from '../engine/check.js';
import { judgeRecord } from '../judge/judge.js';
import type { Allowance } from '../model/effect.js';
import type { ChooseRepeats } from '../runner/scheduler/repeat-cases.js';

/** `runChecks` loads this module lazily, when a run begins. */

export { assessWith } from './assess.js';
export { EarlyFindings } from './early/early-findings.js';
export { SpecBail } from './early/spec-bail.js';
export { run } from './probe-cluster.js';
export { createDoubtFinder } from './quick.js';

/** Creates the callback that picks which test cases to repeat after a failure: those whose result would best distinguish the possible causes. */
export const createRepeatChooser =
  (checks: readonly Check[], allow: readonly Allowance[]): ChooseRepeats =>
  (recordSoFar, results, limit) => {
    const hasFailures = [...results.values()].some(({ status }) => status === 'fail' || status === 'unknown');
    if (!hasFailures) return undefined;
    const evaluatedRun = judgeRecord(recordSoFar, checks, contractOf, results);
    return casesToRepeat(evaluatedRun, checks, { maxRequests: limit, allow });
  };
