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

/** The rules see the run in this form, in which the chat of a spec (a user's YAML test) counts as a call of its route. */
const ruleViewOf = memoizePerObject((view: RunView) => withSpecsAsRouteCalls(view));

/** True if the run clears a suspect of the claim, or has a success that the claim's title denies. */
export function isRefuted(view: RunView, claim: Claim): boolean {
  // Only the rules' form of the run says which providers a spec's chat reaches, so a claim made from that form is verified in it.
  const isFromRuleView = !isSpecClaim(claim) && failuresOf(ruleViewOf(view), claim).length > 0;
  return hasRefutedSuspect(isFromRuleView ? ruleViewOf(view) : view, claim) || isTitleContradicted(view, claim);
}

/**
 * Returns new claims for the failures of a refuted claim. Statistics look for their suspects, and what remains is reported without one.
 * The new claims keep the former severity, so that a rejected claim never lets a run pass.
 */
function explainFailuresAgain(view: RunView, refuted: Claim, verified: readonly Claim[]): readonly Claim[] {
  const explainedIds = explainedBy(verified);
  const openIds = new Set(refuted.explains.filter((id) => !explainedIds.has(id)));

  // A comparison of nodes fails on the minority, so statistics would only name that minority again.
  const needsSuspect = (testCase: JudgedCase): boolean => openIds.has(testCase.id) && !isFailedComparison(testCase);
  const casesToIgnore = view.cells.filter((testCase) => !isPassedCase(testCase) && !needsSuspect(testCase));
  const attributions = attributionsOf(view, new Set(casesToIgnore.map(({ id }) => id)));
  const newClaims = locatedClaims(view, attributions).filter((claim) => !isRefuted(view, claim));

  const locatedIds = explainedBy(newClaims);
  const remainingFailures = casesWithIds(view, openIds).filter((testCase) => isFailedCase(testCase) && !locatedIds.has(testCase.id));
  if (remainingFailures.length > 0) newClaims.push(claimWithoutSuspect(view, remainingFailures));
  return newClaims.map((claim) => ({ ...claim, replaced: [refuted], finding: { ...claim.finding, severity: refuted.finding.severity } }));
}

const claimWithoutSuspect = (view: RunView, failures: readonly JudgedCase[]): Claim =>
  attributedClaim(view, { kind: 'unattributed', culprits: [], rivals: [], doubtful: [], cells: failures });
