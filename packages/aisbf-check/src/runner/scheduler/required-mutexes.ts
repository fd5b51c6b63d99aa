import type { Cluster } from '../../cluster-file/cluster.js';
import { possibleTargetsOf } from '../../engine/nodes.js';
import { isMemberChat } from '../../model/chat-purpose.js';
import { destinationName } from '../../model/key.js';
import type { BracketRequest, HttpRequest } from '../../model/probe-request.js';
import type { MutexRequest } from './mutexes.js';

/** A mutex of a lower rank is acquired first. */
const RANK = { test: 0, token: 1, providerGroup: 2, provider: 3, order: 4 } as const;

export const bearerKey = (request: HttpRequest): string => `bearer ${JSON.stringify(request.bearer)}`;

interface ChatState {
  /** True once the chat's route, whose providers are unknown, has completed a chat. */
  readonly hasRouteCompleted?: boolean;
  /** True for a chat through the balancer that every node has served. Such chats share their providers with each other. */
  readonly isServed?: boolean;
}

/** These mutexes let each provider get one chat at a time from each node. */
export function chatMutexes(
  request: HttpRequest,
  cluster: Cluster,
  holdsTokenMutex: boolean,
  { hasRouteCompleted, isServed }: ChatState = {},
): readonly MutexRequest[] {
  if (!request.chat) return [];
  const { sentinel, providers = sentinel === undefined ? [] : [sentinel] } = request.chat;
  const mutexes: MutexRequest[] = [];
  // A route with unknown providers gets one chat at a time in the whole cluster, until it has completed one.
  if (sentinel !== undefined && !hasRouteCompleted) mutexes.push({ rank: RANK.providerGroup, key: `group ${sentinel}` });
  // The reset after a member's rejection must not wait behind the chat of another member.
  if (isMemberChat(request)) mutexes.push({ rank: RANK.providerGroup, key: `members on ${destinationName(request.to)}` });
  if (!holdsTokenMutex) mutexes.push({ rank: RANK.token, key: bearerKey(request), group: 'completion' });
  const sharing = isServed ? { group: 'served' } : {};
  for (const target of possibleTargetsOf(request, cluster)) {
    for (const provider of providers) mutexes.push({ rank: RANK.provider, key: `provider ${provider} on ${target}`, ...sharing });
  }
  return mutexes;
}

/** Returns the mutex under which requests go to a target one by one, for checks that depend on the order of arrival. */
export const orderMutex = ({ to }: HttpRequest): MutexRequest => ({ rank: RANK.order, key: `order ${destinationName(to)}` });

/** While a bracket measures how much a usage counter rises, no other chat may use the bracket's tokens. */
export function tokenMutexes(brackets: readonly BracketRequest[]): readonly MutexRequest[] {
  const measuresUsage = (bracket: BracketRequest): boolean => bracket.after.some((step) => step.until.kind === 'risen-by');
  const chats = brackets.filter(measuresUsage).flatMap((bracket) => bracket.stimuli.filter((request) => request.chat));
  return chats.map((chat) => ({ rank: RANK.token, key: bearerKey(chat) }));
}

/** Returns the mutex under which a test goes to one target at a time. It is acquired by itself, before all others. */
export const testMutex = ({ chat }: HttpRequest): MutexRequest => ({ rank: RANK.test, key: `test ${chat?.declared?.call}` });

/** Under these, the chats that a provider may deny go to it one at a time, through all nodes together. */
export const aloneMutexes = ({ chat }: HttpRequest): readonly MutexRequest[] =>
  (chat?.providers ?? []).map((provider) => ({ rank: RANK.test, key: `alone with ${provider}` }));
