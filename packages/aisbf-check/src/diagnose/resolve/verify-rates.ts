import { intersection, uniq } from 'es-toolkit';
import { casesOfCheck, dataStrings, failedWith, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { FactorName } from '../../model/finding.js';
import { caseKeyBy, fieldsIndependentOf, levelsOf } from '../facts/factors.js';
import type { Claim } from '../rule.js';

/**
 * The kinds of suspect that can be verified, because a request can be sent with or without them. An `identity` is a token, and the `entry`
 * is the balancer. MySQL, Redis and settings are missing here, because every request may depend on them.
 */
export const VERIFIABLE_SUSPECT_KINDS = ['node', 'identity', 'route', 'provider', 'entry'] as const satisfies readonly FactorName[];

/** The part of a claim that is verified at one time: its suspects of one kind, such as the node `aisbf-3`. */
export interface Blame {
  readonly view: RunView;
  readonly claim: Claim;
  readonly kind: (typeof VERIFIABLE_SUSPECT_KINDS)[number];
  readonly suspects: readonly string[];
  /** The test cases that the claim is about. If the claim is wrong, some of them failed on other components than the suspects. */
  readonly failures: readonly JudgedCase[];
}

/** A test case, reduced to its result and to its components of the blamed kind, such as the nodes `['aisbf-3']`. */
interface Outcome {
  readonly components: readonly string[];
  readonly hasFailed: boolean;
}

/**
 * True if a suspect fails no more often than the other components of its kind.
 * @example A claim blames `aisbf-3`, but the same request fails on all 3 nodes. The failure rate is 100% with and without the suspect.
 */
export function failsNoMoreThanOthers(blame: Blame): boolean {
  const { kind, suspects } = blame;
  const outcomes = outcomesOf(blame);
  const rateOfOthers = failureRateOf(outcomes.filter(({ components }) => intersection(components, suspects).length === 0));
  const isNoWorseThanOthers = (suspect: string): boolean => {
    const ofSuspect = outcomes.filter(({ components }) => components.includes(suspect));
    // A suspect that took part in none of these tests is cleared only if the others fail.
    return ofSuspect.length === 0 ? rateOfOthers > 0 : failureRateOf(ofSuspect) <= rateOfOthers;
  };
  // One such suspect is usually enough to refute the claim. But of several routes with the same broken provider, some may still work by
  // failover, so routes are cleared only all together.
  return kind === 'route' ? suspects.every(isNoWorseThanOthers) : suspects.some(isNoWorseThanOthers);
}

const failureRateOf = (outcomes: readonly Outcome[]): number =>
  outcomes.length === 0 ? 0 : outcomes.filter(({ hasFailed }) => hasFailed).length / outcomes.length;

/** Returns the claim's failures, and the same tests where they passed. A test without a component of the blamed kind is left out. */
function outcomesOf(blame: Blame): readonly Outcome[] {
  const failures = blame.failures.filter((failure) => componentsAtFault(blame, failure).length > 0);
  const passes = passesDifferingOnlyIn(blame.kind, blame.view, failures);
  return [
    ...failures.map((failure) => ({ components: componentsAtFault(blame, failure), hasFailed: true })),
    ...passes.map((pass) => ({ components: levelsOf(pass, blame.kind), hasFailed: false })),
  ].filter(({ components }) => components.length > 0);
}

/** True if the test case compared a node with the others, and found that it differs. */
export const isFailedComparison = (judged: JudgedCase): boolean => failedWith(judged, 'differs', 'differs-no-majority');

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
export function passesDifferingOnlyIn(kind: FactorName, view: RunView, failures: readonly JudgedCase[]): readonly JudgedCase[] {
  const fieldsToMatch = fieldsIndependentOf([{ factor: kind }]);
  const keyOf = ({ test }: JudgedCase): string => caseKeyBy(fieldsToMatch, test);
  const failedKeys = new Set(failures.map(keyOf));
  const checks = uniq(failures.map(({ test }) => test.check));
  return checks.flatMap((check) => casesOfCheck(view, check)).filter((judged) => isPassedCase(judged) && failedKeys.has(keyOf(judged)));
}
