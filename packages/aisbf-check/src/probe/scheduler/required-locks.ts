import type { Cluster } from '../../cluster-file/cluster.js';
import { destinationName } from '../../model/key.js';
import type { BracketRequest, HttpRequest } from '../../model/probe-request.js';
import type { LockRequest } from './locks.js';

/** Returns the targets that may serve a request. Through the balancer that is every node that is not draining. */
export function possibleTargetsOf(request: HttpRequest, cluster: Cluster): readonly string[] {
  if (request.to.kind !== 'balancer') return [destinationName(request.to)];
  return cluster.nodes.filter((node) => node.drain === undefined).map((node) => node.id);
}

/** Returns the name of the lock on the request's token. */
export const bearerKey = (request: HttpRequest): string => `a bearer ${JSON.stringify(request.bearer)}`;

/**
 * Returns the locks that a chat holds until it and its repeat have ended: each provider gets one chat at a time from each node.
 * Locks are acquired alphabetically, so the prefixes `a` to `d` fix their order. Tokens come first, which lets a bracket (store reads
 * around some requests) hold its tokens while its requests acquire the rest.
 */
export function chatLocks(request: HttpRequest, cluster: Cluster, bearerHeld: boolean): readonly LockRequest[] {
  const { chat } = request;
  if (!chat) return [];
  return [
    // A route with unknown providers gets one chat at a time in the whole cluster.
    ...(chat.sentinel === undefined ? [] : [{ key: `aa group ${chat.sentinel}` }]),
    ...(bearerHeld ? [] : [{ key: bearerKey(request), group: 'completion' }]),
    ...possibleTargetsOf(request, cluster).flatMap((target) =>
      (chat.providers ?? []).map((provider) => ({ key: `b provider ${provider} on ${target}` })),
    ),
  ];
}

/**
 * Returns the locks that a request holds while it is in flight: health requests and chats exclude each other on a node.
 *
 * @param alone true locks the nodes exclusively; calls to some providers block the whole node, which would delay this chat
 */
export function nodeLocks(request: HttpRequest, cluster: Cluster, alone: boolean): readonly LockRequest[] {
  if (!request.chat && !request.health && !request.step?.isTimed) return [];
  const group = request.chat ? 'completion' : 'health';
  return possibleTargetsOf(request, cluster).map((target) => ({ key: `c node ${target}`, ...(alone ? {} : { group }) }));
}

/** Requests whose order of arrival is evaluated (`inTurn`) go to a target one by one, under this lock. */
export const orderLock = ({ to }: HttpRequest): LockRequest => ({ key: `d order ${destinationName(to)}` });

/** Returns the token locks of brackets that count a rise in usage. No other chat with those tokens may be in flight meanwhile. */
export function tokenLocks(brackets: readonly BracketRequest[]): readonly LockRequest[] {
  return brackets
    .filter((bracket) => bracket.after.some((step) => step.until.kind === 'risen-by'))
    .flatMap((bracket) => bracket.stimuli.filter((stimulus) => stimulus.chat).map((stimulus) => ({ key: bearerKey(stimulus) })));
}
