import { isEqual, uniq } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { rotationsOfChat } from './chat-members.js';
import { chatsOf, modelOfChat } from './chats.js';
import { nodeListings } from './node-listings.js';
import { isCompleted } from './provider-calls.js';
import { possibleRespondersOf } from './responding-providers.js';

// One model of a provider can fail while its others work, for example because it was retired or does not fit into the server's memory.

/** Returns the provider that wrote the response to a chat, or undefined if several may have. */
export function provenResponderOf(view: RunView, chat: Exchange): string | undefined {
  const [provider, ...others] = possibleRespondersOf(view, chat);
  return others.length === 0 ? provider : undefined;
}

/** Returns the provider's own name for the model of a chat. It is undefined if the chat's route has several at that provider, or lists none. */
export function modelAt(view: RunView, provider: string, chat: Exchange): string | undefined {
  const route = view.ctx.contract.parseModel(modelOfChat(chat) ?? '');
  if (route?.kind === 'provider') return route.model;
  const members = rotationsOfChat(view, chat).flat();
  const [model, ...others] = uniq(members.filter((member) => member.provider === provider).map((member) => member.model));
  return others.length === 0 ? model : undefined;
}

/** False only if both chats are known to have different models at this provider. */
export function mayHaveSameModel(view: RunView, provider: string, first: Exchange, second: Exchange): boolean {
  const models = [first, second].map((chat) => modelAt(view, provider, chat));
  return models.includes(undefined) || isEqual(models[0], models[1]);
}

const completedModelsByProvider = memoizePerObject((view: RunView) => {
  const models = new Map<string, Set<string>>();
  for (const chat of chatsOf(view).filter(isCompleted)) {
    const provider = provenResponderOf(view, chat);
    const model = provider === undefined ? undefined : modelAt(view, provider, chat);
    if (provider !== undefined && model !== undefined) models.set(provider, (models.get(provider) ?? new Set<string>()).add(model));
  }
  return models;
});

/** Returns the models with which the provider provably completed a chat. */
export const completedModelsOf = (view: RunView, provider: string): readonly string[] =>
  [...(completedModelsByProvider(view).get(provider) ?? [])].toSorted();

/** True if the provider completed a chat with another model, or the nodes' rotations list one. */
export function hasOtherModel(view: RunView, provider: string, model: string): boolean {
  const members = nodeListings(view).flatMap(({ rotations }) => [...rotations.values()].flat());
  const listed = members.filter((member) => member.provider === provider).map((member) => member.model);
  return [...listed, ...completedModelsOf(view, provider)].some((other) => other !== model);
}
