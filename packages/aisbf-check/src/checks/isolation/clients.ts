import type { Identity } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { oncePer } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { toDeclare } from '../core/declare.js';
import { completingRoutes, identityOf } from '../core/nodes.js';
import { chatRequest, ownCandidates } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { impossible } from '../scenarios/send-chat.js';

/** The run would not send more chats concurrently anyway. */
const MAX_CLIENTS = 4;

/** A sender of concurrent chats. Each client needs a different provider, because a run sends a provider only one chat at a time. */
export interface Client {
  readonly identity: Identity;
  readonly model: ModelRef;
  readonly provider: string;
  /** The id of the route in the cluster file. */
  readonly route: string;
}

/** Picks for each identity the first direct route whose provider no other client uses. */
export const clients = oncePer((ctx: CheckContext): readonly Client[] => {
  const chosen = new Map<string, Client>();
  for (const route of completingRoutes(ctx.cluster)) {
    const model = ctx.contract.parseModel(route.model);
    if (model === undefined || route.expect.streaming === true) continue;
    for (const id of route.identities) {
      const identity = identityOf(ctx.cluster, id);
      if (identity === undefined || chosen.has(id) || impossible(ctx, { identity, model }) !== undefined) continue;
      const [provider] = ownCandidates(model, identity) ?? [];
      if (provider !== undefined && ![...chosen.values()].some((one) => one.provider === provider))
        chosen.set(id, { identity, model, provider, route: route.id });
    }
  }
  return [...chosen.values()].slice(0, MAX_CLIENTS);
});

/** Returns why concurrent chats cannot be tested, or undefined if they can. */
export const noCompany = (ctx: CheckContext): string | undefined =>
  clients(ctx).length < 2 ? `needs two users with routes to different providers; ${toDeclare('company')}` : undefined;

/** Returns the control chat that shows that the provider responds on this node. `route-matrix` sends the same chat. */
export const control = (ctx: CheckContext, node: string, { identity, model, provider }: Client): HttpRequest | undefined =>
  chatRequest(ctx, { to: toNode(node), identity, model, providers: [provider] });
