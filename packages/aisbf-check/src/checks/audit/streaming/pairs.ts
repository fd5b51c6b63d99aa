import type { Route } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { identityOf } from '../../../engine/nodes.js';

export interface StreamPair {
  readonly identity: string;
  readonly route: string;
}

/**
 * Returns the identities that send a stream over a route. A route with `expect.streaming: true` is streamed by all its identities.
 * A route without that setting is streamed by one identity, and only if the route leads directly to a provider.
 */
function streamingIdentities(ctx: CheckContext, { model, identities, expect }: Route): readonly string[] {
  if (expect.status !== 200) return [];
  if (expect.streaming === true) return identities;
  const parsed = ctx.contract.parseModel(model);
  if (expect.streaming === false || parsed?.kind !== 'provider') return [];
  const firstWithAccess = identities.find((id) => {
    const identity = identityOf(ctx.cluster, id);
    return identity !== undefined && ctx.contract.chatTarget(parsed, identity) !== undefined;
  });
  return firstWithAccess === undefined ? [] : [firstWithAccess];
}

export const streamPairs = (ctx: CheckContext): readonly StreamPair[] =>
  ctx.cluster.routes.flatMap((route) => streamingIdentities(ctx, route).map((identity) => ({ identity, route: route.id })));
