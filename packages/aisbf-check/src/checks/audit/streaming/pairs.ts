import type { Route } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { callerOf, routesOf } from '../../../engine/declared-routes.js';

export interface StreamPair {
  readonly identity: string;
  readonly route: string;
}

/** Some accounts may not stream a model, and one rejected stream starts a cooldown. So the user must accept that risk. */
const allowsUndeclaredStream = ({ cluster, legacyChats, namedChecks = [] }: CheckContext, { forceStream }: Route): boolean =>
  forceStream === true ||
  cluster.allow.includes('harm') ||
  [...namedChecks, ...(cluster.require ?? [])].includes('streaming') ||
  legacyChats !== undefined;

/**
 * Returns the identities that send a stream over a route. A route with `expect.streaming: true` is streamed by all its identities.
 * A route without that setting is streamed by at most one identity, and only if the route leads directly to a provider.
 */
function streamingIdentities(ctx: CheckContext, route: Route): readonly string[] {
  const { model, identities, expect } = route;
  if (expect.status !== 200) return [];
  // The streams that specs send are judged as they are.
  if (expect.streaming === true) return route.isFromSpecs ? [] : identities;
  const parsed = ctx.contract.parseModel(model);
  if (expect.streaming === false || parsed?.kind !== 'provider' || !allowsUndeclaredStream(ctx, route)) return [];
  const firstWithAccess = identities.find((id) => {
    const identity = callerOf(ctx.cluster, route, id);
    return identity !== undefined && ctx.contract.chatTarget(parsed, identity) !== undefined;
  });
  return firstWithAccess === undefined ? [] : [firstWithAccess];
}

export const streamPairs = (ctx: CheckContext): readonly StreamPair[] =>
  routesOf(ctx).flatMap((route) => streamingIdentities(ctx, route).map((identity) => ({ identity, route: route.id })));
