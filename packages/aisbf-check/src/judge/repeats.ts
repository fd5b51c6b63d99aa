import type { Check, CheckContext } from '../checks/core/check.js';
import { replay } from '../checks/core/check-driver.js';
import { contextAgain, isRepeat, judgeAgain } from '../checks/core/judge-again.js';
import type { Responses } from '../checks/core/judging.js';
import { notSent } from '../checks/core/not-sent.js';
import { caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';
import type { JudgedCase } from './run-view.js';

const isConclusive = ({ status }: TestResult): boolean => status === 'pass' || status === 'fail';

function judgeRepetition(check: Check, testCase: TestCase, ctx: CheckContext, nth: number, seen: Responses): readonly TestResult[] {
  try {
    const { value, missing } = replay(judgeAgain(check, testCase, ctx, nth), seen, notSent);
    return value === undefined || missing > 0 || !isConclusive(value) ? [] : [value];
  } catch {
    // An exception in the check is already reported in the first result.
    return [];
  }
}

/** Returns a function that judges each repetition of a test case in a run. Incomplete and inconclusive repetitions are omitted. */
export function repeatsOf(
  { repeated = [] }: RunRecord,
  ctx: CheckContext,
  seen: Responses,
): (check: Check, testCase: TestCase) => readonly TestResult[] {
  const rounds = repeated.map(({ nth, cells }) => ({ nth, cells: new Set(cells), ctx: contextAgain(ctx, nth) }));
  return (check, testCase) =>
    rounds.flatMap((round) => (round.cells.has(caseId(testCase)) ? judgeRepetition(check, testCase, round.ctx, round.nth, seen) : []));
}

/** Combines a result with its repetitions. The test case passes only if every attempt passed. */
export function withRepeats(judged: JudgedCase, repeats: readonly TestResult[]): JudgedCase {
  if (repeats.length === 0 || !isConclusive(judged.verdict)) return judged;
  const all = [judged.verdict, ...repeats];
  const failures = all.filter(({ status }) => status === 'fail');
  return { ...judged, verdict: failures[0] ?? judged.verdict, attempts: { failed: failures.length, of: all.length } };
}

/** Hides the repeated requests from `all()`. They can still be fetched by key. */
export const withoutRepeats = ({ repeated = [] }: RunRecord, seen: Responses): Responses =>
  repeated.length === 0 ? seen : { get: seen.get, all: () => [...seen.all()].filter(({ question }) => !isRepeat(question.key)) };
