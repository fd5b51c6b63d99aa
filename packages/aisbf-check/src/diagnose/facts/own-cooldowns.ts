import { minBy, uniq } from 'es-toolkit';
import type { Member } from '../../contracts/contract.js';
import type { Exchange } from '../../contracts/exchange.js';
import { DEFAULT_COOLDOWN_SECONDS, isUncountedStatus } from '../../contracts/failure-counts.js';
import { wasReset } from '../../engine/chat/member-reset.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { passedOverMembers } from './chat-members.js';
import { chatsOf, isProviderError, nodeOfChat, reachableProvidersOf } from './chats.js';
import { nodeListings } from './node-listings.js';
import { isCompleted } from './provider-calls.js';
import { neverCompletes } from './responding-providers.js';

// A cooldown also hits real applications, so the report must say if this run's own chats started one.
// Times are in milliseconds since the run began; a chat lasts from `fromMs` to `toMs`.

/** A cooldown that a chat of this run started. */
export interface OwnCooldown {
  readonly provider: string;
  /** The node of that chat. It is undefined if the chat went through a balancer that did not name the node. */
  readonly node: string | undefined;
  readonly fromMs: number;
  readonly endMs: number;
  /** False if no node said how long it lasts, so that `endMs` assumes the default. */
  readonly isEndStated: boolean;
}

/**
 * Finds the cooldowns that this run started, as opposed to those that were already in force.
 *
 * @example
 * Two chats with beta get a provider's error on aisbf-1. The second one started a cooldown, which is assumed to last 300 s.
 * If nodes had refused beta from the first chat on, the cooldown would not be the run's own.
 */
export const ownCooldownsOf = memoizePerObject((view: RunView): readonly OwnCooldown[] => {
  const failedChats = chatsOf(view).filter((chat) => !isCompleted(chat));
  const providers = uniq(failedChats.flatMap(reachableProvidersOf));
  return providers.toSorted().flatMap((provider) => cooldownOf(view, provider) ?? []);
});

function cooldownOf(view: RunView, provider: string): OwnCooldown | undefined {
  const chats = chatsOf(view).filter((chat) => reachableProvidersOf(chat).includes(provider));
  const start = chatThatStartedCooldown(view, provider, chats);
  if (start === undefined) return undefined;
  // Several responses may state the end. The first is taken.
  const [statedEndMs] = chats.flatMap((chat) => statedEndMsIn(provider, chat) ?? []);
  const endMs = statedEndMs ?? start.toMs + 1000 * DEFAULT_COOLDOWN_SECONDS;
  return { provider, node: nodeOfChat(start), fromMs: start.fromMs, endMs, isEndStated: statedEndMs !== undefined };
}

function chatThatStartedCooldown(view: RunView, provider: string, chats: readonly Exchange[]): Exchange | undefined {
  const refusals = chats.filter((chat) => isCooldownRefusalOf(provider, chat));
  const firstRefusal = firstToEnd(refusals);
  if (firstRefusal === undefined) return certainStart(view, provider, chats);
  // A chat that was sent after the first refusal cannot have started the cooldown.
  const earlierChats = chats.filter((chat) => chat.fromMs < firstRefusal.toMs);
  // The refusal proves that there is a cooldown, so weaker evidence now suffices to tell which chat started it.
  const firstFailure = firstToEnd(earlierChats.filter((chat) => isFailureAt(provider, chat)));
  return certainStart(view, provider, earlierChats) ?? firstFailure ?? failoverInUsersTest(provider, earlierChats, firstRefusal);
}

/**
 * Returns the first chat that is known to start a cooldown: the provider failed in it for the second time on that node, or its response
 * announces the cooldown. The chat itself may have completed, if its rotation failed over to another provider.
 * @example On aisbf-1, a chat with a broken alpha fails. A rotation that prefers alpha then completes through beta, and is returned.
 */
function certainStart(view: RunView, provider: string, chats: readonly Exchange[]): Exchange | undefined {
  const failures = chats.filter((chat) => isFailureAt(provider, chat) && !wasReset({ question: chat.request }, view.responses.all()));
  const failovers = chats.filter((chat) => isCertainFailoverFrom(view, provider, chat));
  // A node counts no failures against a provider that a user has configured.
  const areFailuresCounted = !provider.startsWith('user/');
  // The earlier failure must be a visible one. A failover could also mean that the provider was in cooldown already, and was not called.
  const followsFailureOnSameNode = (chat: Exchange): boolean =>
    failures.some((failure) => nodeOfChat(failure) === nodeOfChat(chat) && endsBefore(failure, chat));
  const announcesCooldown = (chat: Exchange): boolean => statedEndMsIn(provider, chat) !== undefined;
  const startsCooldown = (chat: Exchange): boolean => announcesCooldown(chat) || (areFailuresCounted && followsFailureOnSameNode(chat));
  return firstToEnd([...failures, ...failovers].filter(startsCooldown));
}

/**
 * A provider that works can still reject the request in a `step` of a user's test, and a failover then hides that failure.
 * @example A chat with alpha completes. A step then calls a rotation over alpha and beta, and beta serves it. That step is returned.
 */
function failoverInUsersTest(provider: string, earlierChats: readonly Exchange[], refusal: Exchange): Exchange | undefined {
  const firstSuccess = firstToEnd(earlierChats.filter((chat) => callsDirectly(provider, chat) && isCompleted(chat)));
  // If the provider never worked in this run, an application may have started the cooldown before it.
  if (firstSuccess === undefined) return undefined;
  const chatsOfSteps = earlierChats.filter(({ request }) => request.step !== undefined);
  const failovers = chatsOfSteps.filter((chat) => mayBeFailoverFrom(provider, chat) && endsBefore(firstSuccess, chat));
  // The choice among them is a guess: the last on the node that refused, or else the earliest on any node.
  const lastOnRefusingNode = failovers.findLast((chat) => nodeOfChat(chat) === nodeOfChat(refusal));
  return lastOnRefusingNode ?? firstToEnd(failovers);
}

const firstToEnd = (chats: readonly Exchange[]): Exchange | undefined => minBy(chats, ({ toMs }) => toMs);

const endsBefore = (first: Exchange, second: Exchange): boolean => first !== second && first.toMs <= second.toMs;

const callsDirectly = (provider: string, { request }: Exchange): boolean => request.factors.provider === provider;

/** True if the node did not call the provider, because it was in cooldown. A rotation lists such providers as skipped. */
export function isCooldownRefusalOf(provider: string, chat: Exchange): boolean {
  const { code, skippedProviders = [] } = chat.reading.meaning;
  const isRefusedDirectCall = code === 'in-cooldown' && callsDirectly(provider, chat);
  return isRefusedDirectCall || skippedProviders.includes(provider);
}

/** True if the response shows that the node called the provider, and took that call for a failure. */
export function isFailureAt(provider: string, chat: Exchange): boolean {
  const { countedProviders = [], isEmpty, isLocked } = chat.reading.meaning;
  // The error of a rotation lists the providers against which the node has counted failures.
  if (countedProviders.includes(provider)) return true;
  if (isLocked || !callsDirectly(provider, chat) || isCooldownRefusalOf(provider, chat)) return false;
  if (isUncountedStatus(chat.http?.status)) return false;
  // A completion without text (`isEmpty`) is the provider's error too, but the node takes it for a success.
  return isProviderError(chat) && !isEmpty;
}

/** True if the chat completed without calling a provider directly, and the response does not say that this provider served it. */
function mayBeFailoverFrom(provider: string, chat: Exchange): boolean {
  if (!isCompleted(chat) || chat.request.chat?.kind === 'direct') return false;
  return chat.reading.meaning.servedBy !== provider;
}

/** True if the provider completes no chat, and the rotation prefers it to each other provider that may have served this chat. */
function isCertainFailoverFrom(view: RunView, provider: string, chat: Exchange): boolean {
  if (!mayBeFailoverFrom(provider, chat) || !neverCompletes(view, provider)) return false;
  // The provider may be disabled in that rotation.
  if (nodeListings(view).some(({ hasUnreadSwitches }) => hasUnreadSwitches)) return false;
  const mayHaveServedChat = (member: Member): boolean => member.provider !== provider;
  return passedOverMembers(view, chat, mayHaveServedChat).some((member) => member.provider === provider);
}

/** Matches the remaining seconds in `for another 299s` and in `Rate limited (cooldown: 299s remaining, failures: 5)`. */
const REMAINING_SECONDS = /(?:for another|cooldown:) (\d+)s/;

/** Returns when the cooldown ends, if the response says so (docs/internals/aisbf 1.7, 12.A). */
function statedEndMsIn(provider: string, chat: Exchange): number | undefined {
  const { text = '', detail } = chat.reading.meaning;
  // The error of a rotation has one line for each of its providers.
  const providerLine = text.split('\n').find((line) => line.startsWith(`• ${provider}: `));
  const statement = callsDirectly(provider, chat) ? detail : providerLine;
  const seconds = REMAINING_SECONDS.exec(statement ?? '')?.[1];
  return seconds === undefined ? undefined : chat.toMs + 1000 * Number(seconds);
}
