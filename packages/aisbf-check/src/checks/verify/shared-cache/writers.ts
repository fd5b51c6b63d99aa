import type { Identity } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { identityOf, routesExpectedToSucceed } from '../../../engine/nodes.js';
import { providerRoutingKind } from '../../../engine/probes/chat.js';
import type { CachedModel } from './cache-endpoint.js';

/** The maximum number of routes to try on a node before its cache test is inconclusive. */
export const MAX_WRITERS = 3;

function kindRank(model: ModelRef): number {
  if (model.kind === 'provider') return 0;
  if (model.kind === 'user-provider') return 1;
  const isRotation = providerRoutingKind(model) === 'rotation';
  return isRotation ? 2 : 3;
}

/** Returns the chats ("writers") that can put an entry into the response cache: one identity for each declared route, direct routes first. */
export function cacheWritingChats(ctx: CheckContext): readonly CachedModel[] {
  const writers = routesExpectedToSucceed(ctx.cluster).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    if (model === undefined) return [];
    const identities = route.identities.flatMap((id) => identityOf(ctx.cluster, id) ?? []);
    const canCallModel = (caller: Identity): boolean =>
      ctx.contract.chatTarget(model, caller) !== undefined && ctx.contract.serves(model, caller);
    const identity = identities.find(canCallModel);
    return identity === undefined ? [] : [{ identity, model }];
  });
  return writers.toSorted((a, b) => kindRank(a.model) - kindRank(b.model)).slice(0, MAX_WRITERS);
}
