import { isSubset } from 'es-toolkit';
import { casesWithIds, isFailedCase, providersOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { isSkippedForProvider } from '../claims/declared-routes.js';
import { casesBySpec, specOfCase } from '../facts/spec-cases.js';
import type { Claim } from '../rule.js';
import { involvesClaimSuspects, suspectNames } from './claim-suspects.js';
import { type KnownFault, testsExplainedBy } from './explained-tests.js';
import { claimsForFailedTests } from './unexplained-failures.js';

// A claim is a finding that a built-in rule proposes, with the ids of the test cases that it `explains`. Specs are the user's own tests.
// If they fail because of a fault that already has a claim, they are added to that claim, so that one fault gives one finding.

type ExplainedTests = (fault: KnownFault) => readonly JudgedCase[];

/** Rules also read the chats of specs. True if the fault has failed tests, and none of them belongs to a built-in check. */
const isShownOnlyBySpecs = (view: RunView, { failures }: KnownFault): boolean =>
  failures.length > 0 && failures.every((failure) => specOfCase(view, failure) !== undefined);

/**
 * Drops each fault that only specs show, if a faulty node explains all of its failures.
 *
 * @example A built-in check shows that aisbf-3 uses the wrong database. A claim that rests only on failed specs on aisbf-3 is dropped.
 */
function withoutEffectsOfFaultyNodes(view: RunView, faults: readonly KnownFault[], explainedTests: ExplainedTests): readonly KnownFault[] {
  const blamesNode = ({ claim }: KnownFault): boolean => suspectNames(claim, 'node').length > 0;
  const nodeFaults = faults.filter((fault) => blamesNode(fault) && !isShownOnlyBySpecs(view, fault));
  return faults.filter((fault) => {
    if (!isShownOnlyBySpecs(view, fault)) return true;
    const isEffectOfNode = nodeFaults.some((nodeFault) => isSubset(explainedTests(nodeFault), fault.failures));
    return !isEffectOfNode;
  });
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
function wouldHaveFailedRun(view: RunView, test: JudgedCase, failedProviders: readonly string[]): boolean {
  const hasNoWorkingProvider = providersOf(test).every((provider) => failedProviders.includes(provider));
  return hasNoWorkingProvider && specOfCase(view, test)?.severity === 'error';
}

/** Adds the tests that were skipped because of the claim's providers. A warning becomes an error if one of them could not have passed. */
function withSkippedTests(view: RunView, claim: Claim): Claim {
  const providers = suspectNames(claim, 'provider');
  const skipped = providers.length === 0 ? [] : skippedTests(view).filter((test) => involvesClaimSuspects(view, test, claim));
  const becomesError = claim.finding.severity === 'warning' && skipped.some((test) => wouldHaveFailedRun(view, test, providers));
  return {
    ...claim,
    finding: becomesError ? { ...claim.finding, severity: 'error' } : claim.finding,
    explains: unique([...claim.explains, ...skipped.map(({ id }) => id)]),
  };
}

/**
 * Adds to each claim the failed and skipped tests of specs that it explains. If several explain a failed test, the first gets it.
 *
 * @example A claim says that aisbf-3 uses the wrong database. The spec "alice can list her providers" fails only there, and is added to it.
 */
export function attachSpecsToClaims(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  if (casesBySpec(view).size === 0) return claims;
  const testsOfFailingSpecs = [...casesBySpec(view).values()].filter((tests) => tests.some(isFailedCase));
  const explainedTests = memoizePerObject((fault: KnownFault) => {
    // A warning does not fail the run, so it must not absorb a failed test.
    if (fault.claim.finding.severity === 'warning') return [];
    return testsOfFailingSpecs.flatMap((tests) => testsExplainedBy(view, fault, tests));
  });
  const allFaults = claims.map((claim) => ({ claim, failures: casesWithIds(view, claim.explains).filter(isFailedCase) }));
  const faults = withoutEffectsOfFaultyNodes(view, allFaults, explainedTests);

  const alreadyExplained = new Set(faults.flatMap(({ failures }) => failures));
  return faults.map((fault) => {
    const effects = explainedTests(fault).filter((test) => !alreadyExplained.has(test));
    for (const test of effects) alreadyExplained.add(test);
    const claim = withSkippedTests(view, withEffects(fault.claim, effects));
    if (!isShownOnlyBySpecs(view, fault)) return claim;
    // Without this claim, its tests would be reported as `Spec "a" fails`. The user may have waived that finding, or accepted it in a
    // baseline. Listing it under `replaced` makes the waiver or baseline apply to this claim too.
    const tests = new Set([...fault.failures, ...effects]);
    return { ...claim, replaced: claimsForFailedTests(view, (test) => tests.has(test)) };
  });
}
