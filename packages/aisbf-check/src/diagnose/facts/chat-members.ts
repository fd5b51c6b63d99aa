import { uniqBy } from 'es-toolkit';
import { reportedUsage } from '../../contracts/completion-details.js';
import type { Member } from '../../contracts/contract.js';
import { missingNameIn } from '../../contracts/error-message.js';
import type { Exchange } from '../../contracts/exchange.js';
import { membersBefore, type RankedMember, resolveRoute } from '../../contracts/route.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memberName } from '../../model/member-result.js';
import { chatsOf, decisiveChat, modelOfChat, nodeOfChat, reachableProvidersOf } from './chats.js';
import { nodeListings } from './node-listings.js';
import { errorTextOf } from './stated-error.js';
import { withoutSwitchedOff } from './unread-switches.js';

/**
 * Returns each rotation that a chat may use, as a list of its members. They come from the configuration that the chat's node reports,
 * or from that of every node if the balancer did not say which node it chose.
 */
export function rotationsOfChat(view: RunView, chat: Exchange): readonly (readonly RankedMember[])[] {
  const route = view.ctx.contract.parseModel(modelOfChat(chat) ?? '');
  if (route?.kind !== 'rotation' && route?.kind !== 'autoselect') return [];
  const node = nodeOfChat(chat);
  const relevantListings = nodeListings(view).filter((listings) => node === undefined || listings.node === node);
  return relevantListings.flatMap((listings) =>
    resolveRoute(listings, route).map(({ members }) =>
      listings.hasUnreadSwitches ? withoutSwitchedOff(view, listings.node, route, members) : members,
    ),
  );
}

/** True if routes list this provider, but each has shown that it is switched off there. */
export function isSwitchedOffInEachRoute(view: RunView, provider: string): boolean {
  if (!nodeListings(view).some(({ hasUnreadSwitches }) => hasUnreadSwitches)) return false;
  const chats = chatsOf(view).filter((chat) => chat.request.chat?.kind !== 'direct' && reachableProvidersOf(chat).includes(provider));
  return (
    chats.length > 0 &&
    chats.every((chat) =>
      rotationsOfChat(view, chat)
        .flat()
        .every((member) => member.provider !== provider),
    )
  );
}

/**
 * Returns the members that the node must have tried or skipped before it got to the member that responded: those with a higher weight.
 * `mayHaveResponded` selects the members that may have sent the response. The result is empty unless a failover is certain.
 *
 * @example
 * A rotation has alpha with weight 10 and beta with weight 1. If only beta may have responded, the result is alpha.
 * If either may have responded, the result is empty.
 */
export function passedOverMembers(view: RunView, chat: Exchange, mayHaveResponded: (member: Member) => boolean): readonly Member[] {
  const rotations = rotationsOfChat(view, chat);
  const possibleResponders = narrowByReportedModel(rotations.flat().filter(mayHaveResponded), chat);
  return uniqBy(membersBefore(rotations, possibleResponders), memberName);
}

/** Keeps the members whose model the completion names. If it names none of them, all are kept. */
export function narrowByReportedModel(members: readonly RankedMember[], { http }: Exchange): readonly RankedMember[] {
  const reportedModel = http && reportedUsage(http).model;
  const exactMatches = members.filter(({ model }) => model === reportedModel);
  if (exactMatches.length > 0) return exactMatches;
  // A provider may append a version to the name of the model, as in `gpt-4o-2024-08-06`.
  const partialMatches = members.filter(({ model }) => reportedModel?.includes(model));
  return partialMatches.length > 0 ? partialMatches : members;
}

/** Separates the kind of a route from its id, as in `rotation/support` and `rotation:support`. */
const MODEL_SEPARATOR = /[/:]/;

/**
 * Returns the name of something inside the called route (a rotation, provider or model) that a node says it cannot find.
 * Returns undefined for any other response, also if the node cannot find the route itself.
 *
 * @example
 * A chat with `autoselect/smart` gets "Rotation coding not found", so the result is `coding`. "Autoselect smart not found" gives undefined.
 */
export function missingMemberOf(view: RunView, judged: JudgedCase): string | undefined {
  const chat = decisiveChat(view, judged);
  // A provider's own "model not found", which the node passes on, says nothing about the node's configuration.
  if (chat?.reading.author !== 'node') return undefined;
  const calledModel = modelOfChat(chat) ?? '';
  const route = view.ctx.contract.parseModel(calledModel);
  // The kinds `provider` and `user-provider` call one provider, and have nothing inside them.
  if (route === undefined || route.kind.endsWith('provider')) return undefined;
  const missingName = missingNameIn(errorTextOf(chat));
  if (missingName === undefined) return undefined;
  const namesOfRoute = [calledModel, route.id, ...calledModel.split(MODEL_SEPARATOR)];
  return namesOfRoute.includes(missingName) ? undefined : missingName;
}
