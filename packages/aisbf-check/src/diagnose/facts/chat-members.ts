import { intersection, uniqBy } from 'es-toolkit';
import { reportedUsage } from '../../contracts/completion-details.js';
import type { Member } from '../../contracts/contract.js';
import { missingNameIn } from '../../contracts/error-message.js';
import type { Exchange } from '../../contracts/exchange.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveChat, modelOfChat, nodeOfChat } from './chats.js';
import { nodeListings } from './node-listings.js';
import { errorTextOf } from './stated-error.js';

// A rotation is a route with several members, each a provider's model with a weight. A node tries the members with the highest weight
// first, and fails over to the others. An autoselect is a route that chooses one of several rotations for each chat.

export const memberName = ({ provider, model }: Member): string => `${provider}/${model}`;

/** Returns the members of each rotation that a chat may use, as its node lists them. If the node is unknown, every node's listing counts. */
export function rotationsOfChat(view: RunView, chat: Exchange): readonly (readonly Member[])[] {
  const route = view.ctx.contract.parseModel(modelOfChat(chat) ?? '');
  if (route?.kind !== 'rotation' && route?.kind !== 'autoselect') return [];
  const node = nodeOfChat(chat);
  const relevantListings = nodeListings(view).filter((listings) => node === undefined || listings.node === node);
  return relevantListings.flatMap(({ rotations, autoselects }) => {
    const rotationIds = route.kind === 'autoselect' ? (autoselects.get(route.id)?.rotations ?? []) : [route.id];
    return rotationIds.map((id) => rotations.get(id) ?? []);
  });
}

/**
 * Returns the members that the node must have tried or skipped before it got to the member that responded: those with a higher weight.
 * `mayHaveResponded` tells which members the caller has not ruled out. The result is empty unless a failover is certain.
 *
 * @example
 * A rotation has alpha with weight 10 and beta with weight 1. If only beta may have responded, the result is alpha.
 * If either may have responded, the result is empty.
 */
export function passedOverMembers(view: RunView, chat: Exchange, mayHaveResponded: (member: Member) => boolean): readonly Member[] {
  const rotations = rotationsOfChat(view, chat);
  const responders = narrowByReportedModel(rotations.flat().filter(mayHaveResponded), chat);
  const possibleRotations = rotations.filter((members) => intersection(members, responders).length > 0);
  const passedOverByRotation = possibleRotations.map((members) => membersPreferredTo(responders, members));
  const mayBeFirstChoice = passedOverByRotation.some((passedOver) => passedOver.length === 0);
  return mayBeFirstChoice ? [] : uniqBy(passedOverByRotation.flat(), memberName);
}

/** Keeps the members whose model the completion names. If it names none of them, all are kept. */
function narrowByReportedModel(members: readonly Member[], { http }: Exchange): readonly Member[] {
  const reportedModel = http && reportedUsage(http).model;
  const exactMatches = members.filter(({ model }) => model === reportedModel);
  if (exactMatches.length > 0) return exactMatches;
  // A provider may append a version to the name of the model, as in `gpt-4o-2024-08-06`.
  const partialMatches = members.filter(({ model }) => reportedModel?.includes(model));
  return partialMatches.length > 0 ? partialMatches : members;
}

/** Returns the members of a rotation that certainly outweigh each of its responders. An unknown weight may be as high or as low as any. */
function membersPreferredTo(responders: readonly Member[], members: readonly Member[]): readonly Member[] {
  const responderWeights = intersection(members, responders).map(({ weight }) => weight ?? Number.POSITIVE_INFINITY);
  const highestWeight = Math.max(...responderWeights);
  return members.filter(({ weight = 0 }) => weight > highestWeight);
}

/** Separates the kind of a route from its id, as in `rotation/support` and `rotation:support`. */
const MODEL_SEPARATOR = /[/:]/;

/**
 * Returns the member of a route that a node says it cannot find. Returns undefined if the node misses the called route itself.
 *
 * @example
 * A chat with `autoselect/smart` gets "Rotation coding not found", so the result is `coding`. "Autoselect smart not found" gives undefined.
 */
export function missingMemberOf(view: RunView, testCase: JudgedCase): string | undefined {
  const chat = decisiveChat(view, testCase);
  if (chat?.reading.author !== 'node') return undefined;
  const calledModel = modelOfChat(chat) ?? '';
  const route = view.ctx.contract.parseModel(calledModel);
  // A call to a provider, global or a user's, has no members.
  if (route === undefined || route.kind.endsWith('provider')) return undefined;
  const missingName = missingNameIn(errorTextOf(chat));
  const namesOfRoute: readonly unknown[] = [calledModel, route.id, ...calledModel.split(MODEL_SEPARATOR)];
  return namesOfRoute.includes(missingName) ? undefined : missingName;
}
