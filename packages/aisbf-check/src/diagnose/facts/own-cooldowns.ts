import { minBy, uniq } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { DEFAULT_COOLDOWN_SECONDS } from '../../contracts/failure-counts.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { passedOverMembers } from './chat-members.js';
import { chatsOf, isProviderError, nodeOfChat, reachableProvidersOf } from './chats.js';
import { isCompleted } from './provider-calls.js';
import { neverCompletes } from './responding-providers.js';

/** A cooldown that a chat of this run started. */
export interface OwnCooldown {
  readonly provider: string;
  /** Undefined if the balancer did not name it. */
  readonly node: string | undefined;
  /** In milliseconds since the run began. */
  readonly fromMs: number;
  readonly endMs: number;
  /** False if no node said how long it lasts, so that `endMs` assumes the default. */
  readonly isEndStated: boolean;
}

/** True if the node did not call the provider, because it was in cooldown. */
export const isCooldownRefusalOf = (provider: string, { request, reading: { meaning } }: Exchange): boolean =>
  (meaning.code === 'in-cooldown' && request.factors.provider === provider) || meaning.skippedProviders?.includes(provider) === true;

const isFailureAt = (provider: string, chat: Exchange): boolean =>
  (chat.request.factors.provider === provider &&
    isProviderError(chat) &&
    !chat.reading.meaning.isEmpty &&
    !isCooldownRefusalOf(provider, chat)) ||
  chat.reading.meaning.countedProviders?.includes(provider) === true;

const mayHideFailureAt = (provider: string, chat: Exchange): boolean =>
  isCompleted(chat) && chat.request.chat?.kind !== 'direct' && chat.reading.meaning.servedBy !== provider;

/** Returns when a node says that the cooldown ends (docs/internals/aisbf 1.7, 12.A). */
function statedEndMsIn(provider: string, { request, toMs, reading: { meaning } }: Exchange): number | undefined {
  const memberLine = meaning.text?.split('\n').find((line) => line.startsWith(`• ${provider}: `));
  const text = request.factors.provider === provider ? meaning.detail : memberLine;
  const [, seconds] = /(?:for another|cooldown:) (\d+)s/.exec(text ?? '') ?? [];
  return seconds === undefined ? undefined : toMs + 1000 * Number(seconds);
}

const firstOf = (chats: readonly Exchange[]): Exchange | undefined => minBy(chats, ({ toMs }) => toMs);

const isBefore = (first: Exchange, second: Exchange): boolean => first !== second && first.toMs <= second.toMs;

/** Returns the chat that started the provider's cooldown, if one of these did. */
function startOf(view: RunView, provider: string, chats: readonly Exchange[]): Exchange | undefined {
  const refusal = firstOf(chats.filter((chat) => isCooldownRefusalOf(provider, chat)));
  const earlier = chats.filter((chat) => refusal === undefined || chat.fromMs < refusal.toMs);
  const failures = earlier.filter((chat) => isFailureAt(provider, chat));
  // The provider of a user has no count, and two failed calls on one node are enough for any other.
  const repeatsFailure = (chat: Exchange): boolean =>
    !provider.startsWith('user/') && failures.some((other) => nodeOfChat(other) === nodeOfChat(chat) && isBefore(other, chat));
  // A provider that completes no chat has not answered, so a route has tried it if it is preferred.
  const isFailover = (chat: Exchange): boolean =>
    mayHideFailureAt(provider, chat) &&
    neverCompletes(view, provider) &&
    passedOverMembers(view, chat, (member) => member.provider !== provider).some((member) => member.provider === provider);
  const certain = [...failures, ...earlier.filter(isFailover)].filter(
    (chat) => repeatsFailure(chat) || statedEndMsIn(provider, chat) !== undefined,
  );
  if (certain.length > 0 || refusal === undefined) return firstOf(certain);
  // Unless the provider worked before, a failover may be the effect of a cooldown that an application started.
  const worked = firstOf(earlier.filter((chat) => chat.request.factors.provider === provider && isCompleted(chat)));
  const specChats = earlier.filter((chat) => chat.request.step && mayHideFailureAt(provider, chat) && worked && isBefore(worked, chat));
  return firstOf(failures) ?? specChats.findLast((chat) => nodeOfChat(chat) === nodeOfChat(refusal)) ?? firstOf(specChats);
}

function cooldownOf(view: RunView, provider: string): readonly OwnCooldown[] {
  const chats = chatsOf(view).filter((chat) => reachableProvidersOf(chat).includes(provider));
  const start = startOf(view, provider, chats);
  if (start === undefined) return [];
  const [statedEndMs] = chats.flatMap((chat) => statedEndMsIn(provider, chat) ?? []);
  const endMs = statedEndMs ?? start.toMs + 1000 * DEFAULT_COOLDOWN_SECONDS;
  return [{ provider, node: nodeOfChat(start), fromMs: start.fromMs, endMs, isEndStated: statedEndMs !== undefined }];
}

/** A cooldown is the run's own if nodes refused the provider only after a chat of the run had reached it, or if its failures add up to one. */
export const ownCooldownsOf = memoizePerObject((view: RunView): readonly OwnCooldown[] => {
  const chats = chatsOf(view);
  const providers = uniq(chats.filter((chat) => !isCompleted(chat)).flatMap(reachableProvidersOf));
  return providers.toSorted().flatMap((provider) => cooldownOf(view, provider));
});
