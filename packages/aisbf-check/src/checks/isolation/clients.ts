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

/** More are not under way at once anyway. */
const MAX_CLIENTS = 4;

/** Somebody who sends chats over a provider that none of the others uses: a provider gets one at a time. */
export interface Client {
  readonly identity: Identity;
  readonly model: ModelRef;
  readonly provider: string;
  /** Of the cluster file. */
  readonly route: string;
}

/** The first direct route of each identity whose provider is still free. */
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

/** Why nobody can send at once; undefined where somebody can. */
export const noCompany = (ctx: CheckContext): string | undefined =>
  clients(ctx).length < 2 ? `needs two users with routes to different providers; ${toDeclare('company')}` : undefined;

/** The chat that shows that the provider responds there: the one that the matrix sends. */
export const control = (ctx: CheckContext, node: string, { identity, model, provider }: Client): HttpRequest | undefined =>
  chatRequest(ctx, { to: toNode(node), identity, model, providers: [provider] });
