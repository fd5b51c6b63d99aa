import { dataString, failedWith, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { TestResult } from '../../model/test-result.js';
import { fisherExactPValue, type Rate } from '../../patterns/statistics.js';
import { timedOut } from '../facts/node-states.js';

// A model may give one wrong reply on any node. To tell a bad node from bad luck, a run repeats the failed tests of a spec, and some of
// its passed tests as controls. The attempts of a test are its first result and its repeats. It counts as failed if any attempt failed.

/** If this many specs fail alike, chance is ruled out without any repeat. */
export const SPECS_THAT_RULE_OUT_CHANCE = 3;

/** True for a failure that a healthy cluster can have too: the chat completed with a wrong reply, or the response came late. */
export const mayVary = (judged: JudgedCase): boolean => dataString(judged, 'meaning') === 'completed' || failedWith(judged, 'too-slow');

/** True for a failure that is worth repeating before it is believed. Unlike {@link mayVary}, it includes getting no response in time. */
export const mayBeChance = (judged: JudgedCase): boolean => mayVary(judged) || timedOut(judged);

function evaluatedRepeatsOf({ repeats = [] }: JudgedCase): readonly TestResult[] {
  return repeats.filter(({ status }) => status !== 'not-evaluated');
}

/** Returns the tests, and each repeat as a test of its own. */
export function attemptsOf(tests: readonly JudgedCase[]): readonly JudgedCase[] {
  return tests.flatMap((judged) => {
    const repeats = evaluatedRepeatsOf(judged).map((result) => ({ ...judged, result }));
    return [judged, ...repeats];
  });
}

/** Counts the repeats of these tests, and how many of them failed. The first attempts are not counted. */
export function rateOfRepeats(tests: readonly JudgedCase[]): Rate {
  const repeats = tests.flatMap(evaluatedRepeatsOf);
  return { failed: repeats.filter(({ status }) => status === 'fail').length, of: repeats.length };
}

/**
 * Counts the rounds of one kind in which the run has repeated a test. A round sends the test as it is (`unchanged`), or sends its chat to
 * each model of its route separately (`on-members`).
 */
export function countRounds({ record }: RunView, judged: JudgedCase, kind: 'unchanged' | 'on-members'): number {
  const roundsOfTest = (record.repeated ?? []).filter(({ cells: cases }) => cases.includes(judged.id));
  const unchangedCount = roundsOfTest.filter(({ unchanged }) => unchanged).length;
  return kind === 'unchanged' ? unchangedCount : roundsOfTest.length - unchangedCount;
}

/** True if a failed test was repeated, and passed in some of its attempts. */
export const failsSometimes = ({ attempts }: JudgedCase): boolean => attempts !== undefined && attempts.failed < attempts.of;

/** True for a control that passed at first, and failed when it was repeated: all of its failed attempts are repeats. */
export const failedOnlyInRepeats = (judged: JudgedCase): boolean =>
  !isPassedCase(judged) && judged.attempts?.failed === rateOfRepeats([judged]).failed;

const SIGNIFICANCE_LEVEL = 0.025;

/**
 * Decides by Fisher's exact test whether the failed tests fail more often in their repeats than the passed tests do. The first attempts
 * chose which tests are on which side, so counting them would bias the result.
 *
 * @param tests the tests of the spec, of which the passed ones are the controls
 * @example 3 of 3 repeats fail on aisbf-2, and none of 6 on the other nodes: p = 1/84, which confirms it. Against only 3 passed repeats,
 * p = 1/20, which does not.
 */
export function isConfirmedByRepeats(failures: readonly JudgedCase[], tests: readonly JudgedCase[]): boolean {
  // A control that failed in a repeat is now among the failures. It shows that both sides can fail, so nothing is confirmed.
  if (failures.some(failedOnlyInRepeats)) return false;
  const controls = tests.filter(isPassedCase);
  return fisherExactPValue(rateOfRepeats(failures), rateOfRepeats(controls)) <= SIGNIFICANCE_LEVEL;
}
