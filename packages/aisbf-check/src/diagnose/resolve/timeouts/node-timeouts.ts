import { intersection, uniq } from 'es-toolkit';
import { casesWithIds, failedWith, probedNodesOf, providersOf } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { makeClaim } from '../../claims/make-claim.js';
import { reachableProvidersOf } from '../../facts/chats.js';
import { passesOnSomeNode } from '../../facts/node-comparisons.js';
import { timedOut } from '../../facts/node-states.js';
import { providerSuspect, wholeClusterSuspect } from '../../facts/suspects.js';
import { joinAllNames } from '../../phrases/suspect-names.js';
import type { Claim } from '../../rule.js';
import { claimByClaim, failuresOf, groupUnderCause, replacing, suspectsOf, suspectsOnly, withFacts, withRivals } from '../claim-helpers.js';
import { findStalledStoreClaim } from './stalled-store.js';
import { hasOnlyTimeouts, timedOutRequests } from './timed-out-requests.js';

/** Decides whether a node is at fault, for each claim whose failures are all time-outs. */
export const decideNodeTimeouts = claimByClaim((view, claims, claim) => {
  if (blamesSomeNodes(view, claim) && hasOnlyTimeouts(view, claim)) return requireComparisonOfNodes(view, claims, claim);
  if (suspectsOnly(claim, 'spec') && hasOnlyTimeouts(view, claim)) return groupSpecUnderStalledNode(view, claims, claim);
  return claims;
});

/** True if the claim blames nothing but nodes, and not all of them. */
const blamesSomeNodes = (view: RunView, claim: Claim): boolean =>
  suspectsOnly(claim, 'node') && suspectsOf(claim, 'node').length < probedNodesOf(view).length;

/**
 * Leaves the claim against a node as it is if the same request passed on another node. Without that comparison, the node may just be
 * waiting for a provider or a store (MySQL or Redis), so the claim is absorbed by another or becomes uncertain.
 * @example Chats with `beta` time out on `aisbf-1`, and were not sent to the other nodes. If another claim blames `beta` or a stalled
 * store, that claim takes over the time-outs. Otherwise `aisbf-1` stays the suspect, and `beta` is reported as an alternative.
 */
function requireComparisonOfNodes(view: RunView, claims: readonly Claim[], nodeClaim: Claim): readonly Claim[] {
  const timeouts = failuresOf(view, nodeClaim);
  if (timeouts.some((timeout) => passesOnSomeNode(view, timeout))) return doubtSingleChat(view, claims, nodeClaim);

  const nodes = joinAllNames(suspectsOf(nodeClaim, 'node'));
  const fact = `nodes could not be compared: requests to ${nodes} timed out, and no identical request passed on another node`;
  const calledProviders = uniq(timeouts.flatMap(providersOf));
  const blamesCalledProvider = (claim: Claim): boolean => intersection(suspectsOf(claim, 'provider'), calledProviders).length > 0;
  const otherClaims = claims.filter((claim) => claim !== nodeClaim);
  const cause = findStalledStoreClaim(view, otherClaims) ?? otherClaims.find(blamesCalledProvider);
  if (cause !== undefined) return groupUnderCause(claims, cause, [nodeClaim], fact);

  // Each rival is an alternative explanation with its own list of suspects: one provider, or the whole cluster if none was called.
  const rivals = calledProviders.length === 0 ? [[wholeClusterSuspect]] : calledProviders.map((provider) => [providerSuspect(provider)]);
  return replacing(claims, [nodeClaim], withFacts(withRivals(nodeClaim, rivals), fact));
}

/** A model is slow at times, on any node. So if the run's only time-out is that of a chat, its providers are as likely as its node. */
function doubtSingleChat(view: RunView, claims: readonly Claim[], nodeClaim: Claim): readonly Claim[] {
  const [timeout, ...others] = timedOutRequests(view);
  const { id, culprits, facts } = nodeClaim.finding;
  if (id !== 'node-drops-connections' || timeout?.request.chat === undefined || others.length > 0) return claims;
  const providers = reachableProvidersOf(timeout);
  const doubted = makeClaim('controls', {
    finding: { id, variant: 'one-chat' },
    suspects: culprits,
    facts,
    explains: casesWithIds(view, nodeClaim.explains),
    comparedWith: nodeClaim.comparedWith,
    attribution: 'ambiguous',
    rivals: providers.map((provider) => [providerSuspect(provider)]),
  });
  return replacing(claims, [nodeClaim], doubted);
}

/**
 * Blames a node that is known to stall for the time-outs of a spec, unless the spec timed out on another node too.
 * @example One claim says that `aisbf-1` pauses, and a spec times out on `aisbf-1` and through the balancer. Only the node is reported.
 */
function groupSpecUnderStalledNode(view: RunView, claims: readonly Claim[], specClaim: Claim): readonly Claim[] {
  // A test through the balancer has no node and is left out here, because the stalled node may have served it.
  const nodesWithTimeouts = failuresOf(view, specClaim).flatMap(({ test }) => test.node ?? []);
  const blamesThoseNodes = (claim: Claim): boolean => nodesWithTimeouts.every((node) => suspectsOf(claim, 'node').includes(node));
  const cause = claims.find((claim) => blamesStalledNodes(view, claim) && blamesThoseNodes(claim));
  return cause === undefined ? claims : groupUnderCause(claims, cause, [specClaim]);
}

const showsStall = (failure: JudgedCase): boolean => timedOut(failure) || failedWith(failure, 'pauses');

const blamesStalledNodes = (view: RunView, claim: Claim): boolean =>
  suspectsOnly(claim, 'node') && failuresOf(view, claim).some(showsStall);
