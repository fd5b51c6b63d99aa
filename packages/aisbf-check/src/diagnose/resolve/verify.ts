import { partition } from 'es-toolkit';
import { casesWithIds, isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { attributedClaim } from '../locate/cases/attributed-claim.js';
import { attributionsOf } from '../locate/cases/remainder.js';
import type { Claim } from '../rule.js';
import { withSpecsAsRouteCalls } from '../specs/route-calls.js';
import { isSpecClaim } from '../specs/spec-claims.js';
import { explainedBy, failuresOf, type PassFunction } from './claim-helpers.js';
import { locatedClaims } from './located-claims.js';
import { isFailedComparison } from './verify-rates.js';
import { hasRefutedSuspect } from './verify-suspects.js';
import { isTitleContradicted } from './verify-title.js';

/**
 * Rejects each claim (proposed finding) that the run contradicts, whichever rule or pass made it. Its failures get another explanation.
 * @example A rule blames `aisbf-3` for requests that fail only on `aisbf-1`. That claim is dropped, and the failure rates then point to
 * `aisbf-1`.
 */
export const verifyClaims: PassFunction = (view, claims) => {
  const [refutedClaims, verified] = partition(claims, (claim) => isRefuted(view, claim));
  for (const refuted of refutedClaims) verified.push(...explainFailuresAgain(view, refuted, verified));
  return verified;
};

/** The rule view is the run as the rules see it: the chat of a spec (a user's YAML test) counts as an ordinary call of its route. */
const ruleViewOf = memoizePerObject((view: RunView) => withSpecsAsRouteCalls(view));

/** True if the run clears a suspect of the claim, or has a success that the claim's title denies. */
export function isRefuted(view: RunView, claim: Claim): boolean {
  // Only the rule view says which providers a spec's chat reaches, so it is used for every claim that has failures in it.
  // A claim about a spec itself was made from the original view, and is verified there.
  const isFromRuleView = !isSpecClaim(claim) && failuresOf(ruleViewOf(view), claim).length > 0;
  return hasRefutedSuspect(isFromRuleView ? ruleViewOf(view) : view, claim) || isTitleContradicted(view, claim);
}

/**
 * Returns new claims for the failures of a refuted claim. Statistics look for their suspects, and what remains is reported without one.
 * The new claims keep the former severity, so that a rejected claim never lets a run pass.
 */
function explainFailuresAgain(view: RunView, refuted: Claim, verified: readonly Claim[]): readonly Claim[] {
  const explainedIds = explainedBy(verified);
  // These test cases have lost their only explanation.
  const openIds = new Set(refuted.explains.filter((id) => !explainedIds.has(id)));

  // The statistics get the open test cases, and all passed ones for comparison. They do not get a test that compares nodes with each
  // other: it always fails on the minority, so they would only name that minority again.
  const needsSuspect = (testCase: JudgedCase): boolean => openIds.has(testCase.id) && !isFailedComparison(testCase);
  const casesToIgnore = view.cells.filter((testCase) => !isPassedCase(testCase) && !needsSuspect(testCase));
  const attributions = attributionsOf(view, new Set(casesToIgnore.map(({ id }) => id)));
  const newClaims = locatedClaims(view, attributions).filter((claim) => !isRefuted(view, claim));

  const locatedIds = explainedBy(newClaims);
  const remainingFailures = casesWithIds(view, openIds).filter((testCase) => isFailedCase(testCase) && !locatedIds.has(testCase.id));
  if (remainingFailures.length > 0) newClaims.push(claimWithoutSuspect(view, remainingFailures));
  return newClaims.map((claim) => ({ ...claim, replaced: [refuted], finding: { ...claim.finding, severity: refuted.finding.severity } }));
}

/** This is the result that the statistics give for test cases (`cells`) without any suspect, whether likely, alternative or doubtful. */
const claimWithoutSuspect = (view: RunView, failures: readonly JudgedCase[]): Claim =>
  attributedClaim(view, { kind: 'unattributed', culprits: [], rivals: [], doubtful: [], cells: failures });
