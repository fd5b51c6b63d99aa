import { difference, intersection, isSubset, uniq } from 'es-toolkit';
import { probedNodesOf } from '../../../judge/result-queries.js';
import type { RunView } from '../../../judge/run-view.js';
import { chatsOf, nodeOfChat } from '../../facts/chats.js';
import { jsonFrom } from '../../facts/node-listings.js';
import { isCompleted } from '../../facts/provider-calls.js';
import { joinAllNames } from '../../phrases/suspect-names.js';
import type { Claim } from '../../rule.js';
import { claimByClaim, groupUnderCause, suspectsOf } from '../claim-helpers.js';
import { differencesOf, settingNameOf } from '../differing-settings.js';

/** A provider of which some nodes lack models that other nodes list. */
interface Gap {
  readonly provider: string;
  readonly nodes: readonly string[];
}

function gapsInModelLists(view: RunView): readonly Gap[] {
  const { contract } = view.ctx;
  const lists = probedNodesOf(view).flatMap((node) => {
    const listing = jsonFrom(view, node, contract.endpoints.models.path);
    return listing === undefined ? [] : { node, ids: contract.modelIdsOf(listing) };
  });
  const allIds = uniq(lists.flatMap(({ ids }) => ids));
  const missing = lists.flatMap(({ node, ids }) => difference(allIds, ids).map((id) => ({ node, provider: id.split('/')[0] ?? '' })));
  return uniq(missing.map(({ provider }) => provider)).map((provider) => ({
    provider,
    nodes: uniq(missing.filter((one) => one.provider === provider).map(({ node }) => node)),
  }));
}

/** True if the provider's chats fail on the nodes that lack its models, and complete on another node. */
function followsFailedChats(view: RunView, { provider, nodes }: Gap): boolean {
  const calls = chatsOf(view).filter(({ request }) => request.to.kind === 'node' && request.factors.provider === provider);
  const onTheseNodes = calls.filter((call) => nodes.includes(nodeOfChat(call) ?? ''));
  return onTheseNodes.length > 0 && !onTheseNodes.some(isCompleted) && calls.some(isCompleted);
}

function explainsGap(claim: Claim, { provider, nodes }: Gap): boolean {
  const isAboutChats = claim.finding.id === 'node-completions-fail' || suspectsOf(claim, 'provider').includes(provider);
  return isAboutChats && intersection(suspectsOf(claim, 'node'), nodes).length > 0;
}

/**
 * A node does not list the models of a provider that it cannot use. So if lists lack models only where their provider fails, the
 * difference is an effect, and no vote decides who is wrong.
 * @example Only `aisbf-1` can sign in to `beta`, and lists its models. The claim against `aisbf-1` joins that against the other nodes.
 */
export const groupModelListsUnderFailingNodes = claimByClaim((view, claims, drift) => {
  const settings = differencesOf(view, drift).map(settingNameOf);
  if (settings.length === 0 || !isSubset(['models'], settings)) return claims;
  const gaps = gapsInModelLists(view);
  const causes = gaps.map((gap) => (followsFailedChats(view, gap) ? claims.find((claim) => explainsGap(claim, gap)) : undefined));
  const [cause] = causes;
  if (cause === undefined || causes.includes(undefined)) return claims;
  const facts = gaps.map(({ provider, nodes }) => `models of ${provider} are also missing from the list of ${joinAllNames(nodes)}`);
  return groupUnderCause(claims, cause, [drift], ...facts);
});
