import { isSubset } from 'es-toolkit';
import { predatesRevision } from '../../record/probe-revision.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging, together } from '../judging.js';
import { isGuarded } from '../node-release.js';
import { globalIdentities, probedNodes } from '../nodes.js';
import { toNode } from '../probes/http.js';
import { keyedProvidersOn } from '../provider-settings.js';
import { declaredModels, fetchRouteProviders } from './members.js';

// An older node also calls disabled members and idle spares. A node that can lock must not repeat such a chat for comparison.

export function* mayCall(ctx: CheckContext, node: string, provider: string): Judging<boolean> {
  const [identity] = globalIdentities(ctx.cluster);
  if (identity === undefined || !(yield* isGuarded(ctx, node)) || (yield* keyedProvidersOn(ctx, node)).includes(provider)) return true;
  const routes = yield* together(declaredModels(ctx).map((model) => attempt(fetchRouteProviders(ctx, toNode(node), model, identity))));
  return routes.some((one) => one.kind === 'value' && one.value.providers.includes(provider) && !one.value.spares?.includes(provider));
}

export function* nodesToCompare(ctx: CheckContext, failedNode: string, provider: string): Judging<readonly string[]> {
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  if (predatesRevision(ctx, 14) || (yield* isGuarded(ctx, failedNode))) return nodes;
  const allowed = yield* together(nodes.map((node) => mayCall(ctx, node, provider)));
  return nodes.filter((_, index) => allowed[index]);
}

/** True if all these nodes may get a provider's control chat, whichever of them has needed it first. */
export function* mayCompareOnAll(ctx: CheckContext, nodes: readonly string[], provider: string): Judging<boolean> {
  if (predatesRevision(ctx, 14)) return true;
  const guarded = yield* together(nodes.map((node) => isGuarded(ctx, node)));
  const older = nodes.find((_, index) => !guarded[index]);
  return older === undefined || isSubset(yield* nodesToCompare(ctx, older, provider), nodes);
}
