import type { Check, CheckContext } from '../engine/check.js';
import { replay } from '../engine/check-driver.js';
import { contextForRepetition, isRepeat, judgeAgain } from '../engine/judge-again.js';
import type { Responses } from '../engine/judging.js';
import { notSentPlaceholder } from '../engine/not-sent.js';
import { caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';
import type { JudgedCase } from './run-view.js';

const isConclusive = ({ status }: TestResult): boolean => status === 'pass' || status === 'fail';

function judgeRepetition(check: Check, testCase: TestCase, ctx: CheckContext, nth: number, responses: Responses): readonly TestResult[] {
  try {
    const { value, missing } = replay(judgeAgain(check, testCase, ctx, nth), responses, notSentPlaceholder);
    if (value === undefined || missing > 0) return [];
    return isConclusive(value) ? [value] : [];
  } catch {
    // An exception in the check is already reported in the first result.
    return [];
  }
}

/** Incomplete and inconclusive repetitions are omitted. */
export function repeatsOf(
  { repeated = [] }: RunRecord,
  ctx: CheckContext,
  responses: Responses,
): (check: Check, testCase: TestCase) => readonly TestResult[] {
  const repetitions = repeated.map(({ nth, cells }) => ({ nth, caseIds: new Set(cells), ctx: contextForRepetition(ctx, nth) }));
  return (check, testCase) =>
    repetitions
      .filter((repetition) => repetition.caseIds.has(caseId(testCase)))
      .flatMap((repetition) => judgeRepetition(check, testCase, repetition.ctx, repetition.nth, responses));
}

/** The test case passes only if every attempt passed. */
export function withRepeats(testCase: JudgedCase, repeats: readonly TestResult[]): JudgedCase {
  if (repeats.length === 0 || !isConclusive(testCase.verdict)) return testCase;
  // The repetition of a spec goes to the members of its route, so it is no further attempt.
  const onMembers = repeats.find(({ data }) => 'passingMembers' in data);
  if (onMembers !== undefined)
    return { ...testCase, verdict: { ...testCase.verdict, data: { ...testCase.verdict.data, ...onMembers.data } } };
  const attemptResults = [testCase.verdict, ...repeats];
  const failures = attemptResults.filter(({ status }) => status === 'fail');
  return { ...testCase, verdict: failures[0] ?? testCase.verdict, attempts: { failed: failures.length, of: attemptResults.length } };
}

/** Hides the repeated requests from `all()`. They can still be fetched by key. */
export function withoutRepeats({ repeated = [] }: RunRecord, responses: Responses): Responses {
  if (repeated.length === 0) return responses;
  return { get: responses.get, all: () => [...responses.all()].filter(({ question }) => !isRepeat(question.key)) };
}
