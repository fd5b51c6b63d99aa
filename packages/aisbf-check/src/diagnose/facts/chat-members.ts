import { intersection, uniqBy } from 'es-toolkit';
import { reportedUsage } from '../../contracts/completion-details.js';
import type { Member } from '../../contracts/contract.js';
import { missingNameIn } from '../../contracts/error-message.js';
import type { Exchange } from '../../contracts/exchange.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveChat, modelOfChat, nodeOfChat } from './chats.js';
import { nodeListings } from './node-listings.js';
import { errorTextOf } from './stated-error.js';

/** Returns the rotations that a chat may use, as its node lists them. */
export function rotationsOfChat(view: RunView, chat: Exchange): readonly (readonly Member[])[] {
  const model = view.ctx.contract.parseModel(modelOfChat(chat) ?? '');
  if (model?.kind !== 'rotation' && model?.kind !== 'autoselect') return [];
  const node = nodeOfChat(chat);
  return nodeListings(view)
    .filter((listings) => node === undefined || listings.node === node)
    .flatMap(({ rotations, autoselects }) => {
      const ids = model.kind === 'autoselect' ? (autoselects.get(model.id)?.rotations ?? []) : [model.id];
      return ids.map((id) => rotations.get(id) ?? []);
    });
}

export const memberName = ({ provider, model }: Member): string => `${provider}/${model}`;

/** Returns the members that a node tries before any that may have answered. There are none unless a spare certainly answered. */
export function passedOverMembers(view: RunView, chat: Exchange, mayHaveAnswered: (member: Member) => boolean): readonly Member[] {
  const rotations = rotationsOfChat(view, chat);
  const candidates = rotations.flat().filter(mayHaveAnswered);
  // A provider may append a version to the name of the model.
  const reported = chat.http && reportedUsage(chat.http).model;
  const equal = candidates.filter(({ model }) => model === reported);
  const named = equal.length > 0 ? equal : candidates.filter(({ model }) => reported?.includes(model));
  const answerers = named.length > 0 ? named : candidates;
  const passedOver = rotations.flatMap((members) => {
    const weights = intersection(members, answerers).map(({ weight = Number.POSITIVE_INFINITY }) => weight);
    return weights.length === 0 ? [] : [members.filter(({ weight = 0 }) => weight > Math.max(...weights))];
  });
  return passedOver.some(({ length }) => length === 0) ? [] : uniqBy(passedOver.flat(), memberName);
}

/** Returns the name that a node could not find, if it is not that of the route which the test called. */
export function missingMemberOf(view: RunView, test: JudgedCase): string | undefined {
  const chat = decisiveChat(view, test);
  if (chat?.reading.author !== 'node') return undefined;
  const called = modelOfChat(chat) ?? '';
  const model = view.ctx.contract.parseModel(called);
  const missing = missingNameIn(errorTextOf(chat));
  const isOwnName = [called, model?.id, ...called.split(/[/:]/)].includes(missing);
  return model === undefined || model.kind.endsWith('provider') || isOwnName ? undefined : missing;
}
