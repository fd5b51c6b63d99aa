import { intersection, partition } from 'es-toolkit';
import { failedOnlyByTiming } from '../../judge/observer/timing-failures.js';
import {
  dataNumber,
  dataStrings,
  failsWithSameCode,
  hasCode,
  isChat,
  isFailedCase,
  isOfCheck,
  isPassedCase,
  providersOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isProviderCode } from '../facts/controls.js';
import { differsOnlyInTime, hasError, isOnUnknownNode, nodesOfFailedStep } from '../facts/spec-cases.js';
import type { Claim } from '../rule.js';
import { involvesClaimSuspects, suspectNames } from './claim-suspects.js';

/** A fault that a built-in rule has found, such as a node on the wrong database. */
interface KnownFault {
  readonly claim: Claim;
  /** The failed test cases that the claim explains so far. */
  readonly failures: readonly JudgedCase[];
}

/**
 * Decides which failed tests of one spec are effects of a known fault. All of this must hold for such a test:
 * 1. It involves the fault's suspects.
 * 2. No test without the suspects fails in the same way.
 * 3. It got the kind of error that the fault is known to cause. Or the spec passes without the suspects, and the fault is one that can
 *    change a response.
 * If the suspect is a node, at least one of these tests must also be known to have reached it.
 *
 * @param tests all tests of the spec
 * @example aisbf-3 is known to use the wrong database. That explains a spec that fails there and passes on aisbf-1. It does not explain
 * a spec that gets the same 404 on both.
 */
export function testsExplainedBy(view: RunView, fault: KnownFault, tests: readonly JudgedCase[]): readonly JudgedCase[] {
  const tellingTests = tests.filter((judged) => !differsOnlyInTime(judged));
  const [withSuspects, withoutSuspects] = partition(tellingTests, (judged) => involvesClaimSuspects(view, judged, fault.claim));
  const suspectNodes = suspectNames(fault.claim, 'node');
  const stepPassesOnOtherNodes = tests.some((judged) => stepFailsOnlyOn(judged, suspectNodes));
  const passesWithoutSuspects = withoutSuspects.some(isPassedCase) || stepPassesOnOtherNodes;
  const comparisonPointsToFault = passesWithoutSuspects && mayChangeResponses(fault.failures);

  const explained = withSuspects.filter(isFailedCase).filter((failure) => {
    const alsoFailsWithoutSuspects = withoutSuspects.some((other) => failsInSameWay(other, failure));
    if (alsoFailsWithoutSuspects) return false;
    return comparisonPointsToFault || showsErrorOfFault(failure, fault);
  });
  // A failure through the balancer may come from any node. A suspect node explains it only if it also explains one on a known node.
  const isOnlyGuess = suspectNodes.length > 0 && explained.every(isOnUnknownNode);
  return isOnlyGuess ? [] : explained;
}

/** True if a fault with these failures can cause a wrong response. A wrong clock or certificate alone cannot. */
const mayChangeResponses = (failures: readonly JudgedCase[]): boolean =>
  failures.some((failure) => !isOfCheck(failure, 'clock-skew', 'tls'));

/** True if both tests fail at the same line of the spec, and with the same result code. */
const failsInSameWay = (judged: JudgedCase, failure: JudgedCase): boolean =>
  failsWithSameCode(judged, failure) && dataNumber(judged, 'line') === dataNumber(failure, 'line');

/** One step of a test can run on several nodes. This is true if such a step failed only on these nodes, and passed elsewhere. */
function stepFailsOnlyOn(judged: JudgedCase, nodes: readonly string[]): boolean {
  const failsOnlyThere = nodesOfFailedStep(judged).every((node) => nodes.includes(node));
  const passesElsewhere = dataStrings(judged, 'passedOn').some((target) => !nodes.includes(target));
  return failsOnlyThere && passesElsewhere;
}

/** Decides whether a failed test got the kind of error that the fault is known to cause. A response with the wrong content is no error. */
function showsErrorOfFault(judged: JudgedCase, { claim, failures }: KnownFault): boolean {
  if (!hasError(judged)) return false;
  // A test that was only late fits only a fault that makes other requests late too.
  if (failedOnlyByTiming(judged)) return failures.some(failedOnlyByTiming);
  // A failing provider shows as its error, or as a cooldown.
  const blamesProvider = suspectNames(claim, 'provider').length > 0;
  if (blamesProvider) return isProviderCode(judged.result.code) || hasCode(judged, 'in-cooldown');
  // Where a node gives no response, the balancer sends an error of its own, such as 502. `basis` is the failed response.
  const gotErrorOfBalancer = judged.basis?.author === 'balancer';
  if (gotErrorOfBalancer && failures.some((failure) => hasCode(failure, 'no-answer'))) return true;
  return failures.some((failure) => hasSameError(judged, failure));
}

/** True if both tests failed with the same HTTP status. */
function hasSameError(judged: JudgedCase, knownFailure: JudgedCase): boolean {
  if (knownFailure.basis === undefined) return false;
  if (knownFailure.basis.status !== judged.basis?.status) return false;
  if (!isChat(knownFailure)) return true;
  // Chats get the same status for many reasons, so they must also share a provider or the result code.
  const sharesProvider = intersection(providersOf(judged), providersOf(knownFailure)).length > 0;
  return sharesProvider || judged.result.code === knownFailure.result.code;
}
