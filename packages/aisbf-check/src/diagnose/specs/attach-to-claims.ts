import { uniq } from 'es-toolkit';
import { casesWithIds, isFailedCase, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { isSkippedForProvider, wasSpared } from '../claims/declared-routes.js';
import { builtInRejectionsOf } from '../facts/built-in-rejections.js';
import { casesBySpec, specOfCase } from '../facts/spec-cases.js';
import type { Claim } from '../rule.js';
import { involvesClaimSuspects, suspectNames } from './claim-suspects.js';
import { testsExplainedBy } from './explained-tests.js';
import { claimsForFailedTests } from './unexplained-failures.js';

// If specs fail because of a fault that already has a claim, they are added to that claim, so that one fault gives one finding.

interface Fault {
  readonly claim: Claim;
  /** The failed tests from which the rule made the claim. */
  readonly ownFailures: readonly JudgedCase[];
  /** The failed tests of specs that this fault can have caused. */
  readonly possibleEffects: readonly JudgedCase[];
  /** True if no built-in check shows the fault, because the rule found it in the chats of specs alone. */
  readonly isShownOnlyBySpecs: boolean;
}

function faultOf(view: RunView, claim: Claim, failingSpecs: readonly (readonly JudgedCase[])[]): Fault {
  const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
  // A warning does not fail the run, so it must not absorb a failed test.
  const isWarning = claim.finding.severity === 'warning';
  const possibleEffects = isWarning ? [] : failingSpecs.flatMap((tests) => testsExplainedBy(view, { claim, failures }, tests));
  const isShownOnlyBySpecs = failures.length > 0 && failures.every((failure) => specOfCase(view, failure) !== undefined);
  return { claim, ownFailures: failures, possibleEffects, isShownOnlyBySpecs };
}

/** True for a fault that rests only on specs that fail because of one node, such as a node that a check found on the wrong database. */
function isEffectOfFaultyNode(fault: Fault, allFaults: readonly Fault[]): boolean {
  if (!fault.isShownOnlyBySpecs) return false;
  const faultsOfNodes = allFaults.filter((other) => !other.isShownOnlyBySpecs && suspectNames(other.claim, 'node').length > 0);
  return faultsOfNodes.some(({ possibleEffects }) => fault.ownFailures.every((failure) => possibleEffects.includes(failure)));
}

/** Adds failed tests to what a claim explains. They are only effects, so the evidence for the claim (`restsOn`) stays as it was. */
function withEffects(claim: Claim, effects: readonly JudgedCase[]): Claim {
  if (effects.length === 0) return claim;
  const evidenceSoFar = claim.restsOn ?? claim.explains;
  return { ...claim, explains: [...claim.explains, ...effects.map(({ id }) => id)], restsOn: evidenceSoFar };
}

/** Returns the tests that the run did not send, because their provider had already failed. */
const skippedTests = memoizePerObject((view: RunView) => [...casesBySpec(view).values()].flat().filter(isSkippedForProvider));

/** True if the skipped test would certainly have failed the run: its spec has the severity `error`, and all its providers failed. */
function wouldHaveFailedRun(view: RunView, judged: JudgedCase, failedProviders: readonly string[]): boolean {
  const hasNoWorkingProvider = providersOf(judged).every((provider) => failedProviders.includes(provider));
  return hasNoWorkingProvider && specOfCase(view, judged)?.severity === 'error';
}

/** Adds the tests that were skipped because of the claim's providers. A warning becomes an error if one of them could not have passed. */
function withSkippedTests(view: RunView, claim: Claim): Claim {
  const providers = suspectNames(claim, 'provider');
  const skipped = providers.length === 0 ? [] : skippedTests(view).filter((judged) => involvesClaimSuspects(view, judged, claim));
  // A provider that rejects only built-in chats would have completed a test that it completed on another target.
  const servesSpecs = providers.every((provider) => builtInRejectionsOf(view, provider) !== undefined);
  const unproven = skipped.filter((judged) => !(servesSpecs && wasSpared(view, judged)));
  const becomesError = claim.finding.severity === 'warning' && unproven.some((judged) => wouldHaveFailedRun(view, judged, providers));
  return {
    ...claim,
    finding: becomesError ? { ...claim.finding, severity: 'error' } : claim.finding,
    explains: uniq([...claim.explains, ...skipped.map(({ id }) => id)]),
  };
}

/**
 * Adds to each claim the failed and skipped tests of specs that it explains. If several explain a failed test, the first gets it.
 *
 * @example A claim says that aisbf-3 uses the wrong database. The spec "alice can list her providers" fails only there, and is added to it.
 */
export function attachSpecsToClaims(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  if (casesBySpec(view).size === 0) return claims;
  const failingSpecs = [...casesBySpec(view).values()].filter((tests) => tests.some(isFailedCase));
  const allFaults = claims.map((claim) => faultOf(view, claim, failingSpecs));
  const faults = allFaults.filter((fault) => !isEffectOfFaultyNode(fault, allFaults));

  const alreadyExplained = new Set(faults.flatMap(({ ownFailures }) => ownFailures));
  return faults.map((fault) => {
    const effects = fault.possibleEffects.filter((judged) => !alreadyExplained.has(judged));
    for (const judged of effects) alreadyExplained.add(judged);
    const claim = withSkippedTests(view, withEffects(fault.claim, effects));
    if (!fault.isShownOnlyBySpecs) return claim;
    // Without this claim, its tests would be reported as `Spec "a" fails`. The user may have waived that finding, or accepted it in a
    // baseline. Listing it under `replaced` makes the waiver or baseline apply to this claim too.
    const tests = new Set([...fault.ownFailures, ...effects]);
    return { ...claim, replaced: claimsForFailedTests(view, (judged) => tests.has(judged)) };
  });
}
