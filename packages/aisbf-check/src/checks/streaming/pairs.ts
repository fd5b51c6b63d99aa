import type { Route } from '../../cluster-file/cluster.js';
import type { CheckContext } from '../core/check.js';
import { identityOf } from '../core/nodes.js';

export interface StreamPair {
  readonly identity: string;
  readonly route: string;
}

/** Returns the identities that stream over a route: all if it declares streaming, one if it is a direct route that leaves it open, else none. */
function streamers(ctx: CheckContext, { model, identities, expect }: Route): readonly string[] {
  if (expect.status !== 200) return [];
  if (expect.streaming === true) return identities;
  const parsed = ctx.contract.parseModel(model);
  if (expect.streaming === false || parsed?.kind !== 'provider') return [];
  const firstAble = identities.find((id) => {
    const identity = identityOf(ctx.cluster, id);
    return identity !== undefined && ctx.contract.chatTarget(parsed, identity) !== undefined;
  });
  return firstAble === undefined ? [] : [firstAble];
}

/** Returns every pair of route and identity for which a stream is tested. */
export const streamPairs = (ctx: CheckContext): readonly StreamPair[] =>
  ctx.cluster.routes.flatMap((route) => streamers(ctx, route).map((identity) => ({ identity, route: route.id })));
