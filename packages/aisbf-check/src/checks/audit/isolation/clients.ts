import type { Identity } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import { whyChatIsImpossible } from '../../../engine/chat/send-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { missingSettingReason, type SkipReason } from '../../../engine/declare.js';
import { callableRoutes, callerOf, withAssumedRole } from '../../../engine/declared-routes.js';
import { chatRequest, directProvidersOf } from '../../../engine/probes/chat.js';
import { toNode } from '../../../engine/probes/http.js';
import { memoizePerObject } from '../../../model/once.js';
import type { HttpRequest } from '../../../model/probe-request.js';

/** A run has at most this many chats in flight, so more clients would not help. */
const MAX_CLIENTS = 4;
const MIN_CLIENTS = 2;

/** A sender of concurrent chats. Each client needs a different provider, because a run sends a provider only one chat at a time. */
export interface ConcurrentClient {
  readonly identity: Identity;
  readonly model: ModelRef;
  readonly provider: string;
  readonly route: string;
}

/** Picks at most one client for each identity, from its first route to a provider that is still unused. */
export const concurrentClients = memoizePerObject((ctx: CheckContext): readonly ConcurrentClient[] => {
  const clientsByIdentity = new Map<string, ConcurrentClient>();
  let listedCount = 0;
  for (const route of callableRoutes(ctx)) {
    // The routes of specs come last, and are not needed if the others give enough clients.
    if (route.isFromSpecs && listedCount >= MIN_CLIENTS) break;
    const model = ctx.contract.parseModel(route.model);
    if (model === undefined || route.expect.streaming === true) continue;
    for (const id of route.identities) {
      const identity = callerOf(ctx.cluster, route, id);
      if (identity === undefined || clientsByIdentity.has(id)) continue;
      if (whyChatIsImpossible(ctx, { identity, model }) !== undefined) continue;
      const [provider] = directProvidersOf(model, identity) ?? [];
      const isProviderTaken = [...clientsByIdentity.values()].some((client) => client.provider === provider);
      // The control chat shows whether a user has the role that the provider takes.
      if (provider !== undefined && !isProviderTaken)
        clientsByIdentity.set(id, { identity: withAssumedRole(identity), model, provider, route: route.id });
    }
    if (!route.isFromSpecs) listedCount = clientsByIdentity.size;
  }
  return [...clientsByIdentity.values()].slice(0, MAX_CLIENTS);
});

export const whyNoConcurrentClients = (ctx: CheckContext): SkipReason | undefined =>
  concurrentClients(ctx).length < MIN_CLIENTS
    ? missingSettingReason('company', 'needs two users with routes to different providers')
    : undefined;

/** Returns an ordinary chat that shows whether the client's provider works on this node. The check `route-matrix` sends the same chat. */
export const clientControlChat = (
  ctx: CheckContext,
  node: string,
  { identity, model, provider }: ConcurrentClient,
): HttpRequest | undefined => chatRequest(ctx, { to: toNode(node), identity, model, providers: [provider] });
