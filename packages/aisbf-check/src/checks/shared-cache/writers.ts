import type { ModelRef } from '../../contracts/contract.js';
import type { CheckContext } from '../core/check.js';
import { completingRoutes, identityOf } from '../core/nodes.js';
import { harmKind } from '../probes/chat.js';
import type { CachedModel } from '../scenarios/cache-endpoint.js';

/** As many providers are tried on a node before its cache is given up as not to be told. */
export const MAX_WRITERS = 3;

const kindRank = (model: ModelRef): number =>
  model.kind === 'provider' ? 0 : model.kind === 'user-provider' ? 1 : harmKind(model) === 'rotation' ? 2 : 3;

/** The declared routes as writers: direct ones first, one identity for each model. */
export function writersOf(ctx: CheckContext): readonly CachedModel[] {
  const writers = completingRoutes(ctx.cluster).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    if (model === undefined) return [];
    const able = route.identities.flatMap((id) => identityOf(ctx.cluster, id) ?? []);
    const identity = able.find((one) => ctx.contract.chatTarget(model, one) !== undefined && ctx.contract.serves(model, one));
    return identity === undefined ? [] : [{ identity, model }];
  });
  return writers.toSorted((a, b) => kindRank(a.model) - kindRank(b.model)).slice(0, MAX_WRITERS);
}
