import { isSubset } from 'es-toolkit';
import type { Member } from '../../contracts/contract.js';
import { isFirstChoice } from '../../contracts/route.js';
import { predatesRevision } from '../../record/probe-revision.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging, together } from '../judging.js';
import { isGuarded } from '../node-release.js';
import { globalIdentities, probedNodes } from '../nodes.js';
import { toNode } from '../probes/http.js';
import { keyedProvidersOn } from '../provider-settings.js';
import { declaredModels, fetchRouteProviders, type RouteProviders } from './members.js';

// An older node also calls disabled members and idle spares. A node that can lock must not repeat such a chat for comparison.

/** Without a model, this stands for any model of the provider. */
type Wanted = Pick<Member, 'provider'> & Partial<Member>;

/** The selection model of an autoselect and a direct model are members of no choice. */
function callsFirst({ members, choices }: RouteProviders, { provider, model }: Wanted): boolean {
  const isMember = (one: Member): boolean => one.provider === provider && one.model === (model ?? one.model);
  const entries = choices.flatMap((choice) => choice.members.filter(isMember));
  return entries.length === 0 ? members.some(isMember) : entries.some(isFirstChoice);
}

export function* mayCall(ctx: CheckContext, node: string, member: Wanted): Judging<boolean> {
  const [identity] = globalIdentities(ctx.cluster);
  if (identity === undefined || !(yield* isGuarded(ctx, node)) || (yield* keyedProvidersOn(ctx, node)).includes(member.provider))
    return true;
  const routes = yield* together(declaredModels(ctx).map((model) => attempt(fetchRouteProviders(ctx, toNode(node), model, identity))));
  return routes.some((route) => route.kind === 'value' && callsFirst(route.value, member));
}

export function* nodesToCompare(ctx: CheckContext, failedNode: string, member: Wanted): Judging<readonly string[]> {
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  if (predatesRevision(ctx, 14) || (yield* isGuarded(ctx, failedNode))) return nodes;
  const allowed = yield* together(nodes.map((node) => mayCall(ctx, node, member)));
  return nodes.filter((_, index) => allowed[index]);
}

/** True if each of these nodes may get a member's control chat. */
export function* mayCompareOnAll(ctx: CheckContext, nodes: readonly string[], member: Member): Judging<boolean> {
  if (predatesRevision(ctx, 14)) return true;
  const guarded = yield* together(nodes.map((node) => isGuarded(ctx, node)));
  const older = nodes.find((_, index) => !guarded[index]);
  return older === undefined || isSubset(yield* nodesToCompare(ctx, older, member), nodes);
}
