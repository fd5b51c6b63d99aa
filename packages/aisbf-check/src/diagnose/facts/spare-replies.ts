import { memoize, uniqBy } from 'es-toolkit';
import { z } from 'zod';
import type { Member } from '../../contracts/contract.js';
import { rotationPath } from '../../contracts/empty-routes.js';
import type { Exchange } from '../../contracts/exchange.js';
import { reportedModelOf } from '../../engine/chat/responders.js';
import { acceptsSpare, listedRouteOf, type Service, serviceOf, type TestService, testOfRouteChat } from '../../engine/chat/service.js';
import { mapByKnownKey, probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { declaredSpecNameOf } from '../../specs/short-forms.js';
import { specOf } from '../../specs/spec-of.js';
import { rotationsOfChat } from './chat-members.js';
import { chatsOf, isStream, modelOfChat, nodeOfChat } from './chats.js';
import { jsonFrom } from './node-listings.js';
import { isCooldownRefusalOf, ownCooldownsOf } from './own-cooldowns.js';
import { isCompleted } from './provider-calls.js';

/** Two direct chats with the same marks show the same about a member. */
const marksOf = (chat: Exchange): string =>
  JSON.stringify([modelOfChat(chat), isStream(chat), reportedModelOf(chat), chat.reading.meaning.servedBy]);

const completedDirectChatsOf = (view: RunView): readonly Exchange[] =>
  chatsOf(view).filter((chat) => chat.request.chat?.kind === 'direct' && isCompleted(chat));

/** A node may have another endpoint for a provider, so only its own direct chats show how the members respond there. */
const directChatsOn = memoizePerObject((view: RunView) => {
  const completed = completedDirectChatsOf(view);
  return memoize((node: string | undefined) => {
    const own = completed.filter((chat) => node === undefined || nodeOfChat(chat) === node);
    return uniqBy(own, marksOf);
  });
});

const limitsSchema = z.object({
  providers: z.array(
    z.object({
      provider_id: z.string(),
      models: z.array(z.object({ name: z.string(), max_request_tokens: z.number().nullish() })).catch([]),
    }),
  ),
});

/** Few texts have more tokens than this for each character. */
const TOKENS_PER_CHARACTER = 0.5;

/** True if each node's rotation passes over this model, because the chat may exceed its `max_request_tokens`. */
function mayBeTooLongFor(view: RunView, chat: Exchange, rotation: string, { provider, model }: Member): boolean {
  const tokens = JSON.stringify(chat.request.body ?? '').length * TOKENS_PER_CHARACTER;
  const files = probedNodesOf(view).flatMap((node) => limitsSchema.safeParse(jsonFrom(view, node, rotationPath(rotation))).data ?? []);
  const hasLimit = ({ providers }: z.infer<typeof limitsSchema>): boolean =>
    providers
      .filter(({ provider_id }) => provider_id === provider)
      .some(({ models }) => models.some(({ name, max_request_tokens: limit }) => name === model && limit && limit < tokens));
  return files.length > 0 && files.every(hasLimit);
}

export function serviceOfChat(view: RunView, chat: Exchange): Service {
  const route = listedRouteOf(view.ctx, chat);
  const service = serviceOf(view.ctx, route === undefined ? [] : rotationsOfChat(view, chat), directChatsOn(view)(nodeOfChat(chat)), chat);
  if (route?.kind !== 'rotation') return service;
  // A team may give short chats to a provider's small model. `answeredBy` names only providers, so it could not accept the big one.
  const isSmallerModel = (member: Member): boolean =>
    service.responders.every(({ provider }) => provider === member.provider) && mayBeTooLongFor(view, chat, route.id, member);
  return { ...service, passedOver: service.passedOver.filter((member) => !isSmallerModel(member)) };
}

export interface ServedTest extends TestService {
  readonly test: JudgedCase;
  readonly chat: Exchange;
}

/** Returns how routes have served the chats of declared tests. A spare's reply that its spec accepts is left out. */
export const servedTestsOf = memoizePerObject((view: RunView): readonly ServedTest[] => {
  const { cluster } = view.ctx;
  const chatsByKey = mapByKnownKey(chatsOf(view).filter(isCompleted), ({ request }) => request.key);
  const declared = view.cases.filter(({ test }) => declaredSpecNameOf(cluster, test) !== undefined);
  const acceptedChats = new Set<Exchange>();
  const served = declared.flatMap((judged) =>
    judged.result.evidence
      .flatMap((key) => chatsByKey.get(key) ?? [])
      .flatMap((chat) => {
        const call = testOfRouteChat(chat.request);
        if (call === undefined) return [];
        const service = serviceOfChat(view, chat);
        const spec = specOf(cluster, judged.test);
        if (spec !== undefined && service.passedOver.length > 0 && acceptsSpare(spec, service)) acceptedChats.add(chat);
        return { ...service, call, node: nodeOfChat(chat), test: judged, chat };
      }),
  );
  // An entry of `routes` may use the chat of a spec.
  return served.filter(({ chat }) => !acceptedChats.has(chat));
});

/**
 * In a cooldown, every chat goes to a spare, and a response does not say so. Returns the last time at which the provider was certainly not
 * yet in one. That is infinite if the run saw no cooldown.
 */
export function lastUseBeforeCooldownMs(view: RunView, provider: string): number {
  const refusals = chatsOf(view).filter((chat) => isCooldownRefusalOf(provider, chat));
  const cooldowns = ownCooldownsOf(view).filter((cooldown) => cooldown.provider === provider);
  const seenMs = Math.min(...[...refusals, ...cooldowns].map(({ fromMs }) => fromMs));
  if (!Number.isFinite(seenMs)) return seenMs;
  const uses = completedDirectChatsOf(view).filter(({ request, fromMs }) => request.factors.provider === provider && fromMs <= seenMs);
  return Math.max(...uses.map(({ fromMs }) => fromMs));
}
