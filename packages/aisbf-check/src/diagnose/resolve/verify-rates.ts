import { intersection } from 'es-toolkit';
import { casesOfCheck, dataStrings, failedWith, isPassedCase, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { FactorName } from '../../model/finding.js';
import { caseKeyBy, fieldsIndependentOf, levelsOf } from '../facts/factors.js';
import type { Claim } from '../rule.js';

/**
 * The kinds of suspect that can be verified, because a request can be sent with or without them. An `identity` is a token, and the `entry`
 * is the balancer. MySQL, Redis and settings are missing here, because every request may depend on them.
 */
export const VERIFIED_KINDS = ['node', 'identity', 'route', 'provider', 'entry'] as const satisfies readonly FactorName[];

export type VerifiedKind = (typeof VERIFIED_KINDS)[number];

/** The part of a claim (proposed finding) that is verified at one time: its suspects of one kind, such as the node `aisbf-3`. */
export interface Blame {
  readonly view: RunView;
  readonly claim: Claim;
  readonly kind: VerifiedKind;
  readonly suspects: readonly string[];
  /** The failed test cases for which the suspects are blamed, or the inconclusive ones if none failed. */
  readonly failures: readonly JudgedCase[];
}

/**
 * True if a suspect fails no more often than the other components of its kind, counted over the failed tests and the comparable passes.
 * @example A claim blames `aisbf-3`, but the same request fails on all 3 nodes. The failure rate is 100% with and without the suspect.
 */
export function failsNoMoreThanOthers(blame: Blame): boolean {
  const { view, kind, suspects } = blame;
  // Each test is reduced to its components (`levelsOf`) of this kind, such as `['aisbf-3']`. A failure without any is left out.
  const failures = blame.failures.filter((failure) => componentsAtFault(blame, failure).length > 0);
  const failedTests = failures.map((failure) => componentsAtFault(blame, failure));
  const passedTests = comparablePasses(view, failures, kind).map((testCase) => levelsOf(testCase, kind));
  const failureRateOf = (isCounted: (components: readonly string[]) => boolean): number => {
    const failed = failedTests.filter(isCounted).length;
    const passed = passedTests.filter(isCounted).length;
    return failed === 0 ? 0 : failed / (failed + passed);
  };

  const rateOfOthers = failureRateOf((components) => components.length > 0 && intersection(components, suspects).length === 0);
  const isNoWorseThanOthers = (suspect: string): boolean => {
    const usesSuspect = (components: readonly string[]): boolean => components.includes(suspect);
    if (rateOfOthers > 0) return failureRateOf(usesSuspect) <= rateOfOthers;
    // The others never fail. The suspect is as good only if it never fails either, and has passed at least one test.
    return !failedTests.some(usesSuspect) && passedTests.some(usesSuspect);
  };
  // One such suspect is usually enough to refute the claim. But of several routes with the same broken provider, some may still work by
  // failover, so routes are cleared only all together.
  return kind === 'route' ? suspects.every(isNoWorseThanOthers) : suspects.some(isNoWorseThanOthers);
}

/** True if the test case compared a node with the others, and found that it differs. */
export const isFailedComparison = (testCase: JudgedCase): boolean => failedWith(testCase, 'differs', 'differs-no-majority');

/**
 * Returns the components of the blamed kind against which a failure counts. Usually these are the ones that the test used.
 * A comparison of nodes fails on the minority, but either side may be wrong, so it counts against the side that has the suspects.
 * @example `aisbf-1` differs from `aisbf-2` and `aisbf-3`. If a claim blames those two, the failure on `aisbf-1` counts against them.
 */
export function componentsAtFault({ kind, suspects }: Blame, failure: JudgedCase): readonly string[] {
  const usedByTest = levelsOf(failure, kind);
  if (kind !== 'node' || !isFailedComparison(failure)) return usedByTest;
  const otherSide = dataStrings(failure, 'comparedWith');
  const isOtherSideSuspected = otherSide.length > 0 && otherSide.every((node) => suspects.includes(node));
  const isOwnSideSuspected = intersection(usedByTest, suspects).length > 0;
  return isOtherSideSuspected && !isOwnSideSuspected ? otherSide : usedByTest;
}

/**
 * Returns the passed test cases that differ from one of the failures in nothing but a component of this kind.
 * @example For a chat that failed on `aisbf-3` and the kind `node`, these are the same chats on `aisbf-1` and `aisbf-2`, if they passed.
 */
export function comparablePasses(view: RunView, failures: readonly JudgedCase[], kind: VerifiedKind): readonly JudgedCase[] {
  // Only the kind of the suspect matters here, so it needs no name (`level`).
  const fieldsToMatch = fieldsIndependentOf([{ factor: kind, level: '' }]);
  const keyOf = ({ cell }: JudgedCase): string => caseKeyBy(fieldsToMatch, cell);
  const failedKeys = new Set(failures.map(keyOf));
  const checks = unique(failures.map(({ cell }) => cell.check));
  return checks
    .flatMap((check) => casesOfCheck(view, check))
    .filter((testCase) => isPassedCase(testCase) && failedKeys.has(keyOf(testCase)));
}
