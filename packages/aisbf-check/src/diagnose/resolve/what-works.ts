import { difference, intersection, isNotNil, isSubset } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { casesWithIds, failedWith, isFailedCase, isPassedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { isDirect } from '../facts/case-kinds.js';
import { chatsOf, isProviderError, modelOfChat, nodeOfChat } from '../facts/chats.js';
import { sameCaseOnEachNode } from '../facts/node-comparisons.js';
import { isCompleted } from '../facts/provider-calls.js';
import { nodeSuspect } from '../facts/suspects.js';
import { isOutvoted } from '../facts/votes.js';
import { uncachedChatCommand } from '../phrases/safe-commands.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';
import { isSpecClaim } from '../specs/spec-claims.js';
import {
  absorbing,
  failuresOf,
  groupUnderCause,
  type ReviseClaims,
  replacing,
  suspectsOf,
  suspectsOnly,
  withFacts,
} from './claim-helpers.js';
import {
  affectsChat,
  type DifferingSetting,
  differencesOf,
  differingSettings,
  displayNameOf,
  isDifference,
  isModelList,
  isProviderSetting,
  mayAffectAnyRequest,
  mayCauseFailure,
  settingNameOf,
} from './differing-settings.js';
import { nodesWithFailingMember } from './outdated-members.js';

/**
 * Decides which nodes are wrong when nodes differ in a setting (configuration drift). The rules blame the minority. But if requests fail
 * with one value and pass with another, this pass blames the nodes on which they fail, even if those are the majority.
 * @example Only `aisbf-1` has a new endpoint for `beta`, and chats with `beta` fail on `aisbf-2` and `aisbf-3`. The claims
 * about the drift and about the failed chats become one claim: the configuration of `aisbf-2` and `aisbf-3` differs.
 */
export const preferWhatWorks: ReviseClaims = (view, proposed) => {
  // This pass does not apply to a run that was made from several vantage points.
  if (view.vantages !== undefined) return proposed;
  const differences = proposed.flatMap((claim) => differencesOf(view, claim));
  let claims = proposed;
  for (const setting of differingSettings(view, differences)) {
    claims = blameNodesWhereRequestsFail(view, claims, setting);
    if (setting.name === 'rotations') for (const claim of claims) claims = blameNodesWithFailingMember(view, claims, setting, claim);
  }
  return claims;
};

function blameNodesWhereRequestsFail(view: RunView, claims: readonly Claim[], setting: DifferingSetting): readonly Claim[] {
  const isAboutSetting = (claim: Claim): boolean => differencesOf(view, claim).map(settingNameOf).includes(setting.name);
  const driftClaims = claims.filter(isAboutSetting);
  const restsOnlyOnVote = driftClaims.length > 0 && driftClaims.every((claim) => isDecidedByMajority(view, claim));
  if (!restsOnlyOnVote) return claims;

  const candidates = claims.filter((claim) => mayBeSymptomOf(view, setting, claim));
  const sides = splitNodesByOutcome(view, setting, failuresLinkedTo(view, setting, candidates, driftClaims));
  if (sides === undefined) return claims;
  const isFailingNode = (node: string): boolean => sides.failingNodes.includes(node);

  // A wrong vote is always corrected. After a right vote, symptoms are merged only if the diff names their provider or route: another
  // version, for example, has only its nodes in common with them, and those nodes may have two separate faults.
  const isVoteWrong = !driftClaims.flatMap((claim) => suspectsOf(claim, 'node')).every(isFailingNode);
  const isAboutProvidersOrRoutes = !mayAffectAnyRequest(setting);
  if (!isVoteWrong && !isAboutProvidersOrRoutes) return claims;

  const symptoms = candidates.filter((claim) => nodesInvolvedIn(view, claim).every(isFailingNode));
  const explains = [...driftClaims.flatMap((claim) => differencesOf(view, claim)), ...symptoms.flatMap((claim) => failuresOf(view, claim))];
  const formerClaims = [...driftClaims, ...symptoms];
  return replacing(claims, formerClaims, absorbing(claimAgainstFailingNodes(view, setting, sides, explains), formerClaims));
}

/** A model that fails is not the provider's fault if only some nodes still have it in their rotations. */
function blameNodesWithFailingMember(view: RunView, claims: readonly Claim[], setting: DifferingSetting, claim: Claim): readonly Claim[] {
  const drift = claims.find((other) => differencesOf(view, other).map(settingNameOf).includes(setting.name));
  if (drift === undefined || !suspectsOnly(claim, 'provider') || isSpecClaim(claim)) return claims;
  const [provider = '', ...otherProviders] = suspectsOf(claim, 'provider');
  const failingNodes = nodesWithFailingMember(view, provider);
  const workingNodes = difference(setting.nodeGroups.flat(), failingNodes);
  if (otherProviders.length > 0 || failingNodes.length === 0 || workingNodes.length === 0) return claims;
  const fact = `the model that fails at ${provider} is only in the rotations of ${joinNamesShort(failingNodes)}`;
  if (isSubset(suspectsOf(drift, 'node'), failingNodes)) return groupUnderCause(claims, drift, [claim], fact);
  if (!isDecidedByMajority(view, drift)) return claims;
  const corrected = claimAgainstFailingNodes(
    view,
    setting,
    { failingNodes, workingNodes, failedCall: undefined },
    differencesOf(view, drift),
  );
  return replacing(claims, [drift, claim], withFacts(absorbing(corrected, [drift, claim]), fact));
}

function claimAgainstFailingNodes(view: RunView, setting: DifferingSetting, sides: Sides, explains: readonly JudgedCase[]): Claim {
  return makeClaim('inventory', {
    finding: {
      id: setting.name === 'version' ? 'node-other-version' : 'node-config-differs',
      variants: isModelList(setting) ? ['fails-there', 'outdated-models'] : ['fails-there'],
      values: { working: joinNamesShort(sides.workingNodes), setting: displayNameOf(setting) },
    },
    suspects: sides.failingNodes.map(nodeSuspect),
    facts: [],
    next: sides.failedCall && uncachedChatCommand(view, sides.failedCall.request),
    explains,
  });
}

/** False if something better than a vote has chosen the suspects: a value in the cluster file, or a route that needs what they lack. */
function isDecidedByMajority(view: RunView, driftClaim: Claim): boolean {
  // A variant of the finding's text states why these nodes are blamed. A vote says at most that it was a tie, or about models.
  const statesReason = driftClaim.wording.variants
    .filter(isNotNil)
    .some((variant) => variant !== 'no-majority' && variant !== 'model-list');
  const contradictsClusterFile = failuresOf(view, driftClaim).some((failure) => failedWith(failure, 'not-as-declared'));
  return !statesReason && !contradictsClusterFile;
}

function mayBeSymptomOf(view: RunView, setting: DifferingSetting, claim: Claim): boolean {
  // The rule `inventory` makes the claims about drift, and one drift is no symptom of another.
  if (claim.rule === 'inventory') return false;
  const failures = failuresOf(view, claim);
  if (failures.length > 0) return failures.every((failure) => mayCauseFailure(view, setting, failure));
  // A claim against a provider may have no failed test case, but only failed calls.
  return isProviderSetting(setting) && suspectsOf(claim, 'provider').some((provider) => setting.mentionedIds.has(provider));
}

/** Returns the failures of the candidates, and the failed requests that the drift claims already list as effects of the setting. */
function failuresLinkedTo(view: RunView, setting: DifferingSetting, candidates: readonly Claim[], driftClaims: readonly Claim[]) {
  const listedFailures = driftClaims.flatMap((claim) => casesWithIds(view, claim.explains)).filter(isFailedCase);
  const knownEffects = listedFailures.filter((failure) => !isDifference(failure) && mayCauseFailure(view, setting, failure));
  return [...candidates.flatMap((claim) => failuresOf(view, claim)), ...knownEffects];
}

/** Returns the nodes that the claim suspects, and those on which its tests failed without going through the balancer. */
function nodesInvolvedIn(view: RunView, claim: Claim): readonly string[] {
  const failuresOnNodes = failuresOf(view, claim).filter(isDirect);
  return [...suspectsOf(claim, 'node'), ...failuresOnNodes.map(({ test }) => test.node ?? '')];
}

interface Sides {
  /** All nodes with a value on which a request failed, whether or not each of them got that request. */
  readonly failingNodes: readonly string[];
  /** All nodes with a value on which the same request passed. */
  readonly workingNodes: readonly string[];
  /** A failed call to a provider, which the user can repeat. */
  readonly failedCall: Exchange | undefined;
}

/** Returns undefined unless the value of the setting decides the outcome: requests fail with some values, and pass with the others. */
function splitNodesByOutcome(view: RunView, setting: DifferingSetting, failures: readonly JudgedCase[]): Sides | undefined {
  // A failure counts only if it was sent directly to a node, and the same test passed on another node.
  // A spec with `sameOnAllNodes` is just another vote.
  const comparedCases = failures
    .filter((failure) => isDirect(failure) && !isOutvoted(view, failure))
    .flatMap((failure) => {
      const passes = sameCaseOnEachNode(view, failure).filter(isPassedCase);
      return passes.length > 0 ? [failure, ...passes] : [];
    });
  const calls = providerCallsWithMixedResults(view, setting);
  const failedCalls = calls.filter(isProviderError);

  const nodesWithSameValueAs = (cases: readonly JudgedCase[], chats: readonly Exchange[]): readonly string[] => {
    const nodes = new Set([...cases.map(({ test }) => test.node), ...chats.map(nodeOfChat)]);
    return setting.nodeGroups.filter((group) => group.some((node) => nodes.has(node))).flat();
  };
  const failingNodes = nodesWithSameValueAs(comparedCases.filter(isFailedCase), failedCalls);
  const workingNodes = nodesWithSameValueAs(comparedCases.filter(isPassedCase), calls.filter(isCompleted));
  const hasBothSides = failingNodes.length > 0 && workingNodes.length > 0;
  if (!hasBothSides || intersection(failingNodes, workingNodes).length > 0) return undefined;
  return { failingNodes, workingNodes, failedCall: failedCalls[0] };
}

/**
 * Before a run tests a route, it calls each of the route's providers through each node. These chats belong to no test case.
 * This returns those that the setting affects, for each model that got both an error and a completion.
 */
function providerCallsWithMixedResults(view: RunView, setting: DifferingSetting): readonly Exchange[] {
  if (!isProviderSetting(setting)) return [];
  const calls = chatsOf(view)
    .filter(({ request }) => request.chat?.kind === 'direct' && request.to.kind === 'node')
    .filter((chat) => affectsChat(view, setting, chat));
  const callsByModel = [...mapByKnownKey(calls, modelOfChat).values()];
  return callsByModel.filter((ofModel) => ofModel.some(isProviderError) && ofModel.some(isCompleted)).flat();
}
