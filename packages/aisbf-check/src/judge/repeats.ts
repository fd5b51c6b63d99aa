import type { Check, CheckContext } from '../checks/core/check.js';
import { replay } from '../checks/core/drive.js';
import { contextAgain, isRepeat, judgeAgain } from '../checks/core/judge-again.js';
import type { Responses } from '../checks/core/judging.js';
import { notSent } from '../checks/core/not-sent.js';
import { caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';
import type { JudgedCase } from './run-view.js';

const isTold = ({ status }: TestResult): boolean => status === 'pass' || status === 'fail';

function resultAgain(check: Check, testCase: TestCase, ctx: CheckContext, nth: number, seen: Responses): readonly TestResult[] {
  try {
    const { value, missing } = replay(judgeAgain(check, testCase, ctx, nth), seen, notSent);
    return value === undefined || missing > 0 || !isTold(value) ? [] : [value];
  } catch {
    // What a check throws is told of its first result.
    return [];
  }
}

/** Judges a test case as often as a run repeated it. What was not sent in the end, or told nothing, is left out. */
export function repeatsOf(
  { repeated = [] }: RunRecord,
  ctx: CheckContext,
  seen: Responses,
): (check: Check, testCase: TestCase) => readonly TestResult[] {
  const times = repeated.map(({ nth, cells }) => ({ nth, cells: new Set(cells), ctx: contextAgain(ctx, nth) }));
  return (check, testCase) =>
    times.flatMap((one) => (one.cells.has(caseId(testCase)) ? resultAgain(check, testCase, one.ctx, one.nth, seen) : []));
}

/** A test case passes where it always did. */
export function withRepeats(judged: JudgedCase, repeats: readonly TestResult[]): JudgedCase {
  if (repeats.length === 0 || !isTold(judged.verdict)) return judged;
  const all = [judged.verdict, ...repeats];
  const failures = all.filter(({ status }) => status === 'fail');
  return { ...judged, verdict: failures[0] ?? judged.verdict, attempts: { failed: failures.length, of: all.length } };
}

/** What came of a run's requests, without those that repeat others. */
export const withoutRepeats = ({ repeated = [] }: RunRecord, seen: Responses): Responses =>
  repeated.length === 0 ? seen : { get: seen.get, all: () => [...seen.all()].filter(({ question }) => !isRepeat(question.key)) };
