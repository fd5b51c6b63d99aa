import { dataString, failedWith, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { fisherExactPValue, type Rate } from '../../patterns/statistics.js';
import { timedOut } from '../facts/node-states.js';

/** 3 failed repeats against 6 passed controls meet this limit, and so do 4 against 4. */
const MAX_CHANCE = 0.025;

/** A model may answer differently each time, and one request may be late by chance. Neither shows a fault of the infrastructure. */
export const mayVary = (test: JudgedCase): boolean => dataString(test, 'meaning') === 'completed' || failedWith(test, 'too-slow');

export const mayBeChance = (test: JudgedCase): boolean => mayVary(test) || timedOut(test);

const repeatsOf = ({ repeats = [] }: JudgedCase) => repeats.filter(({ status }) => status !== 'not-evaluated');

/** Returns the tests, and each repeat as a test of its own. */
export const attemptsOf = (tests: readonly JudgedCase[]): readonly JudgedCase[] =>
  tests.flatMap((test) => [test, ...repeatsOf(test).map((verdict) => ({ ...test, verdict }))]);

export function rateOfRepeats(tests: readonly JudgedCase[]): Rate {
  const repeats = tests.flatMap(repeatsOf);
  return { failed: repeats.filter(({ status }) => status === 'fail').length, of: repeats.length };
}

export const failsSometimes = ({ attempts }: JudgedCase): boolean => attempts !== undefined && attempts.failed < attempts.of;

/** True for a control that failed when it was repeated. */
export const passedAtFirst = (test: JudgedCase): boolean => test.attempts?.failed === rateOfRepeats([test]).failed && !isPassedCase(test);

/** True if the repeats separate these failures from the passed tests. The first results chose the suspect, so they do not count. */
export const isConfirmed = (failures: readonly JudgedCase[], tests: readonly JudgedCase[]): boolean =>
  !failures.some(passedAtFirst) && fisherExactPValue(rateOfRepeats(failures), rateOfRepeats(tests.filter(isPassedCase))) <= MAX_CHANCE;
