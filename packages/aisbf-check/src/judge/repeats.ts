import { partition, uniq } from 'es-toolkit';
import type { Check, CheckContext } from '../engine/check.js';
import { replay } from '../engine/check-driver.js';
import { contextForRepetition, isRepeat, judgeAgain } from '../engine/judge-again.js';
import type { Responses } from '../engine/judging.js';
import { notSentPlaceholder } from '../engine/not-sent.js';
import { caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import type { TestResult } from '../model/test-result.js';
import type { RunRecord } from '../record/events.js';
import { dataStrings } from './result-queries.js';
import type { JudgedCase } from './run-view.js';

const isConclusive = ({ status }: TestResult): boolean => status === 'pass' || status === 'fail';

function judgeRepetition(check: Check, test: TestCase, ctx: CheckContext, nth: number, responses: Responses): readonly TestResult[] {
  try {
    const { value, missing } = replay(judgeAgain(check, test, ctx, nth), responses, notSentPlaceholder);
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
): (check: Check, test: TestCase) => readonly TestResult[] {
  const repetitions = repeated.map(({ nth, cells: cases, unchanged }) => ({
    nth,
    caseIds: new Set(cases),
    ctx: contextForRepetition(ctx, nth, unchanged),
  }));
  return (check, test) =>
    repetitions
      .filter((repetition) => repetition.caseIds.has(caseId(test)))
      .flatMap((repetition) => judgeRepetition(check, test, repetition.ctx, repetition.nth, responses));
}

/** A member that both passed and failed shows that answers vary, and then no member stands out. */
function comparisonOfMembers(judged: JudgedCase, rounds: readonly TestResult[]): TestResult['data'] {
  if (rounds.length === 0) return {};
  const membersIn = (list: 'passingMembers' | 'failingMembers') =>
    uniq(rounds.flatMap((result) => dataStrings({ ...judged, result }, list)));
  const [passingMembers, failingMembers] = [membersIn('passingMembers'), membersIn('failingMembers')];
  return {
    memberErrors: rounds[0]?.data['memberErrors'] ?? {},
    passingMembers,
    failingMembers: failingMembers.some((member) => passingMembers.includes(member)) ? [] : failingMembers,
  };
}

/** The test case passes only if every attempt passed. */
export function withRepeats(judged: JudgedCase, results: readonly TestResult[]): JudgedCase {
  if (results.length === 0 || !isConclusive(judged.result)) return judged;
  // A chat that went to the members of its route is no further attempt.
  const [onMembers, repeats] = partition(results, ({ data }) => 'passingMembers' in data);
  const failures = [judged.result, ...repeats].filter(({ status }) => status === 'fail');
  const result = failures[0] ?? judged.result;
  return {
    ...judged,
    result: { ...result, data: { ...result.data, ...comparisonOfMembers(judged, onMembers) } },
    ...(repeats.length > 0 && { repeats, attempts: { failed: failures.length, of: repeats.length + 1 } }),
  };
}

/** Hides the repeated requests from `all()`. They can still be fetched by key. */
export function withoutRepeats({ repeated = [] }: RunRecord, responses: Responses): Responses {
  if (repeated.length === 0) return responses;
  return { get: responses.get, all: () => [...responses.all()].filter(({ question }) => !isRepeat(question.key)) };
}
