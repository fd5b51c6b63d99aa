import type { Check } from '../checks/core/check.js';
import { contractOf } from '../contracts/registry.js';
import { casesToRepeat } from '../diagnose/cases-to-repeat.js';
import { judgeRecord } from '../judge/judge.js';
import type { Allowance } from '../model/effect.js';
import type { ChooseRepeats } from '../probe/scheduler/repeat-cases.js';

/** What probes and judges, loaded when a run begins. */

export { run } from '../probe/run.js';
export { assessWith } from './assess.js';
export { EarlyFindings } from './early/early-findings.js';

/** Names the test cases of these checks whose repeat would tell most about the cause. */
export const repeatsAmong =
  (checks: readonly Check[], allow: readonly Allowance[]): ChooseRepeats =>
  (soFar, results, most) =>
    [...results.values()].some(({ status }) => status === 'fail' || status === 'unknown')
      ? casesToRepeat(judgeRecord(soFar, checks, contractOf, results), checks, { most, allow })
      : [];
