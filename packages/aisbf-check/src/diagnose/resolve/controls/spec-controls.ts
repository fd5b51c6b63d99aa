import { probedNodesOf } from '../../../judge/result-queries.js';
import type { RunView } from '../../../judge/run-view.js';
import { binomialCoefficient } from '../../../patterns/statistics.js';
import { evidenceOf } from '../../claims/evidence.js';
import { decisiveChat, isProviderError } from '../../facts/chats.js';
import { commonPermanentCause } from '../../facts/provider-calls.js';
import { joinAllNames } from '../../phrases/suspect-names.js';
import type { Claim } from '../../rule.js';
import { claimsWithoutScope, isSpecClaim } from '../../specs/spec-claims.js';
import { failuresOf, type ReviseClaims, suspectsOf, withFacts, withRivals } from '../claim-helpers.js';
import { isBeyondChance } from './significance.js';

/**
 * Tests each claim that a spec fails only on some nodes. A model answers differently each time,
 * so a spec can fail on one node by chance. Unless the counts rule that out, the spec is reported, with the nodes as an alternative.
 * @example 1 spec gets a wrong answer on `aisbf-2`, and passes on the other 2 nodes: no node is blamed. If 3 specs do so, `aisbf-2` is.
 */
export const requireControlsForSpecs: ReviseClaims = (view, claims) => {
  // This pass does not apply to a run that was made from several vantage points.
  if (view.vantages !== undefined) return claims;
  return claims.flatMap((claim) => {
    const isUnproven = mayFailAtRandom(view, claim) && !doCountsConfirmNodes(view, claim);
    return isUnproven ? claimsWithoutNodes(view, claim) : claim;
  });
};

/** True if the claim blames nodes for failures of specs, and a repetition of the same request might pass. */
function mayFailAtRandom(view: RunView, claim: Claim): boolean {
  const variants = claim.wording.variants;
  // A claim that specs fail only on some nodes has one of two variants: `may-vary` if the failures depend on a model's output or on
  // timing, and otherwise `node`.
  if (variants.includes('may-vary')) return true;
  const blamesNodesForSpecs = isSpecClaim(claim) && variants.includes('node');
  return blamesNodesForSpecs && hasOnlyTransientProviderErrors(view, claim);
}

/** True if every failure is an error of a provider, and they share no permanent cause such as a rejected key. */
function hasOnlyTransientProviderErrors(view: RunView, claim: Claim): boolean {
  const failures = failuresOf(view, claim);
  const providerErrors = failures.flatMap((failure) => decisiveChat(view, failure) ?? []).filter(isProviderError);
  return providerErrors.length === failures.length && commonPermanentCause(providerErrors) === undefined;
}

function doCountsConfirmNodes(view: RunView, claim: Claim): boolean {
  const { inside: onSuspectedNodes, outside: onOtherNodes } = evidenceOf(view, claim);
  const { failed: failuresOnOtherNodes, of: testsOnOtherNodes } = onOtherNodes;
  if (failuresOnOtherNodes > 0) return false;
  // The more ways there are to pick that many nodes, the likelier it is that some pick has all failures by chance.
  const waysToPickNodes = binomialCoefficient(probedNodesOf(view).length, new Set(suspectsOf(claim, 'node')).size);
  return isBeyondChance(onSuspectedNodes, testsOnOtherNodes, waysToPickNodes);
}

/** Returns one claim for each failed spec. It blames no component, and keeps the former suspects as an alternative (a rival). */
function claimsWithoutNodes(view: RunView, nodeClaim: Claim): readonly Claim[] {
  const nodes = joinAllNames(suspectsOf(nodeClaim, 'node'));
  const fact = `nodes could not be compared: it failed on ${nodes} and passed elsewhere, but too few tests ran to rule out chance`;
  const specClaims = claimsWithoutScope(view, failuresOf(view, nodeClaim), { variant: 'not-compared', values: { nodes } });
  return specClaims.map((specClaim) => {
    const uncertain = withRivals(specClaim, [nodeClaim.finding.culprits]);
    return { ...withFacts(uncertain, fact), replaced: [nodeClaim] };
  });
}
