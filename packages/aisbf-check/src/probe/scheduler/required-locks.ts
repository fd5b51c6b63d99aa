import type { Cluster } from '../../cluster-file/cluster.js';
import { destinationName } from '../../model/key.js';
import type { BracketRequest, HttpRequest } from '../../model/probe-request.js';
import type { LockWish } from './locks.js';

/** Names of the places a request may end up at: through the balancer, any node. Draining nodes are nobody's. */
export function placesOf(request: HttpRequest, cluster: Cluster): readonly string[] {
  if (request.to.kind !== 'balancer') return [destinationName(request.to)];
  return cluster.nodes.filter((node) => node.drain === undefined).map((node) => node.id);
}

/** Name of the lock on one token. */
export const bearerKey = (request: HttpRequest): string => `a bearer ${JSON.stringify(request.bearer)}`;

/**
 * What must be held for a chat until nothing more is sent for it: a provider on a node is asked by one at a time. The prefixes of the names are the
 * order in which locks are taken: bearers first, so that a bracket can hold its bearers while its stimuli take the rest, and nodes last.
 */
export function chatWishes(request: HttpRequest, cluster: Cluster, bearerHeld: boolean): readonly LockWish[] {
  const { chat } = request;
  if (!chat) return [];
  return [
    // One at a time in the whole cluster. The name sorts behind the bearers', which a bracket may hold already.
    ...(chat.sentinel === undefined ? [] : [{ key: `aa group ${chat.sentinel}` }]),
    ...(bearerHeld ? [] : [{ key: bearerKey(request), group: 'completion' }]),
    ...placesOf(request, cluster).flatMap((place) =>
      (chat.providers ?? []).map((provider) => ({ key: `b provider ${provider} on ${place}` })),
    ),
  ];
}

/**
 * What must be held while one request is under way: health and completions of ours exclude each other on a node.
 *
 * @param alone nothing else that takes its nodes' locks goes beside it: some providers' calls block the whole node, and others' chats are late for it
 */
export function nodeWishes(request: HttpRequest, cluster: Cluster, alone: boolean): readonly LockWish[] {
  if (!request.chat && !request.health && !request.step?.isTimed) return [];
  const group = request.chat ? 'completion' : 'health';
  return placesOf(request, cluster).map((place) => ({ key: `c node ${place}`, ...(alone ? {} : { group }) }));
}

/** Brackets that count a rise must be the only ones in flight with their tokens. */
export function bearersToHold(brackets: readonly BracketRequest[]): readonly LockWish[] {
  return brackets
    .filter((bracket) => bracket.after.some((step) => step.until.kind === 'risen-by'))
    .flatMap((bracket) => bracket.stimuli.filter((stimulus) => stimulus.chat).map((stimulus) => ({ key: bearerKey(stimulus) })));
}
