import type { Identity } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { oncePer } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { declarationHint } from '../core/declare.js';
import { completingRoutes, identityOf } from '../core/nodes.js';
import { chatRequest, directProvidersOf } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { whyChatIsImpossible } from '../scenarios/send-chat.js';

/** The run would not send more chats concurrently anyway. */
const MAX_CLIENTS = 4;

/** A sender of concurrent chats. Each client needs a different provider, because a run sends a provider only one chat at a time. */
export interface ConcurrentClient {
  readonly identity: Identity;
  readonly model: ModelRef;
  readonly provider: string;
  /** The id of the route in the cluster file. */
  readonly route: string;
}

/** Picks for each identity the first direct route whose provider no other client uses. */
export const concurrentClients = oncePer((ctx: CheckContext): readonly ConcurrentClient[] => {
  const chosen = new Map<string, ConcurrentClient>();
  for (const route of completingRoutes(ctx.cluster)) {
    const model = ctx.contract.parseModel(route.model);
    if (model === undefined || route.expect.streaming === true) continue;
    for (const id of route.identities) {
      const identity = identityOf(ctx.cluster, id);
      if (identity === undefined || chosen.has(id) || whyChatIsImpossible(ctx, { identity, model }) !== undefined) continue;
      const [provider] = directProvidersOf(model, identity) ?? [];
      if (provider !== undefined && ![...chosen.values()].some((one) => one.provider === provider))
        chosen.set(id, { identity, model, provider, route: route.id });
    }
  }
  return [...chosen.values()].slice(0, MAX_CLIENTS);
});

/** Returns why concurrent chats cannot be tested, or undefined if they can. */
export const whyNoConcurrentClients = (ctx: CheckContext): string | undefined =>
  concurrentClients(ctx).length < 2 ? `needs two users with routes to different providers; ${declarationHint('company')}` : undefined;

/** Returns the control chat that shows that the provider responds on this node. `route-matrix` sends the same chat. */
export const clientControlChat = (
  ctx: CheckContext,
  node: string,
  { identity, model, provider }: ConcurrentClient,
): HttpRequest | undefined => chatRequest(ctx, { to: toNode(node), identity, model, providers: [provider] });
