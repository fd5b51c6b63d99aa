import type { Cluster } from '../../cluster-file/cluster.js';
import { isMemberChat } from '../../model/chat-purpose.js';
import { destinationName } from '../../model/key.js';
import type { BracketRequest, HttpRequest } from '../../model/probe-request.js';
import type { LockRequest } from './mutexes.js';

/** A lock of a lower rank is acquired first. */
const RANK = { test: 0, token: 1, providerGroup: 2, provider: 3, order: 4 } as const;

/** Returns the targets that may serve a request. Through the balancer that is every node that is not draining. */
export function possibleTargetsOf(request: HttpRequest, cluster: Cluster): readonly string[] {
  if (request.to.kind !== 'balancer') return [destinationName(request.to)];
  return cluster.nodes.filter((node) => node.drain === undefined).map((node) => node.id);
}

export const bearerKey = (request: HttpRequest): string => `bearer ${JSON.stringify(request.bearer)}`;

interface ChatState {
  /** True once the chat's route, whose providers are unknown, has completed a chat. */
  readonly hasRouteCompleted?: boolean;
  /** True for a chat through the balancer that every node has served. Such chats share their providers with each other. */
  readonly isServed?: boolean;
}

/** These locks let each provider get one chat at a time from each node. */
export function chatLocks(
  request: HttpRequest,
  cluster: Cluster,
  isTokenLocked: boolean,
  { hasRouteCompleted, isServed }: ChatState = {},
): readonly LockRequest[] {
  if (!request.chat) return [];
  const { sentinel, providers = sentinel === undefined ? [] : [sentinel] } = request.chat;
  const locks: LockRequest[] = [];
  // A route with unknown providers gets one chat at a time in the whole cluster, until it has completed one.
  if (sentinel !== undefined && !hasRouteCompleted) locks.push({ rank: RANK.providerGroup, key: `group ${sentinel}` });
  // The reset after a member's rejection must not wait behind the chat of another member.
  if (isMemberChat(request)) locks.push({ rank: RANK.providerGroup, key: `members on ${destinationName(request.to)}` });
  if (!isTokenLocked) locks.push({ rank: RANK.token, key: bearerKey(request), group: 'completion' });
  const sharing = isServed ? { group: 'served' } : {};
  for (const target of possibleTargetsOf(request, cluster)) {
    for (const provider of providers) locks.push({ rank: RANK.provider, key: `provider ${provider} on ${target}`, ...sharing });
  }
  return locks;
}

/** Returns the lock under which requests go to a target one by one, for checks that depend on the order of arrival. */
export const orderLock = ({ to }: HttpRequest): LockRequest => ({ rank: RANK.order, key: `order ${destinationName(to)}` });

/** While a bracket measures how much a usage counter rises, no other chat may use the bracket's tokens. */
export function tokenLocks(brackets: readonly BracketRequest[]): readonly LockRequest[] {
  const measuresUsage = (bracket: BracketRequest): boolean => bracket.after.some((step) => step.until.kind === 'risen-by');
  const chats = brackets.filter(measuresUsage).flatMap((bracket) => bracket.stimuli.filter((request) => request.chat));
  return chats.map((chat) => ({ rank: RANK.token, key: bearerKey(chat) }));
}

/** Returns the lock under which a test goes to one target at a time. It is acquired by itself, before all others. */
export const testLock = ({ chat }: HttpRequest): LockRequest => ({ rank: RANK.test, key: `test ${chat?.declared?.call}` });

/** Under these, the chats that a provider may deny go to it one at a time, through all nodes together. */
export const aloneLocks = ({ chat }: HttpRequest): readonly LockRequest[] =>
  (chat?.providers ?? []).map((provider) => ({ rank: RANK.test, key: `alone with ${provider}` }));
