/**
 * Parts of the `usualCost` of several checks. A healthy run repeats nothing, so these estimates are far below the upper bounds.
 * `usual-cost.test.ts` compares their sum with what the checks really send.
 */

import { balancerRootRequests } from '../engine/balancer/balancer-roots.js';
import { connectionRequests } from '../engine/balancer/new-connections.js';
import { usualControlChatsCost, usualRouteChatCost } from '../engine/chat/chat-cases.js';
import { usualRouteMemberCost } from '../engine/chat/route-member-tests.js';
import type { CheckContext, CostPart, Estimate } from '../engine/check.js';
import { whyChangesAreForbidden } from '../engine/convergence.js';
import { costOfReads } from '../engine/cost-parts.js';
import { routesOf } from '../engine/declared-routes.js';
import { globalIdentities, isEffectAllowed, testUserOf } from '../engine/nodes.js';
import { providerRoutingKind } from '../engine/probes/chat.js';

export const noRequests: Estimate = () => [];

export const ifSpending =
  (estimate: Estimate): Estimate =>
  (test, ctx) =>
    isEffectAllowed(ctx, 'spends') ? estimate(test, ctx) : [];

export const mayWrite = (ctx: CheckContext): boolean => isEffectAllowed(ctx, 'mutates') && testUserOf(ctx.cluster) !== undefined;

export const readsIfChangesAllowed =
  (requests: number): Estimate =>
  (_test, ctx) =>
    mayWrite(ctx) && whyChangesAreForbidden(ctx) === undefined ? [costOfReads(requests)] : [];

export const tokenProbeCost = (node: string | undefined, ctx: CheckContext): CostPart =>
  costOfReads(globalIdentities(ctx.cluster).length, `tokens ${node}`);

export const connectionCost = (node: string, ctx: CheckContext): CostPart =>
  costOfReads(connectionRequests(ctx, node).length, `connections ${node}`);

export const balancerRootCost = (ctx: CheckContext): CostPart => costOfReads(balancerRootRequests(ctx).length, 'balancer roots');

/**
 * Estimates a test case that reads one endpoint of a node, such as the list of models.
 * The root page and the version cost nothing, because the run has already requested them to detect the AISBF release.
 */
export const endpointReadCost: Estimate = ({ node, part = '' }, ctx) => {
  const isPublic = part === 'models' || part === 'models-v1';
  const isAlreadyRequested = part === 'root' || part === 'version';
  const lacksToken = !isPublic && globalIdentities(ctx.cluster).length === 0;
  if (isAlreadyRequested || lacksToken) return [];
  return [tokenProbeCost(node, ctx), costOfReads(1, `${part} ${node}`)];
};

export const routeChatCost: Estimate = (test, ctx) => {
  const { node, route } = test;
  const model = ctx.contract.parseModel(routesOf(ctx).find(({ id }) => id === route)?.model ?? '');
  // Each provider of a rotation or an autoselect first gets a direct chat as a control.
  const needsControls = node !== undefined && model !== undefined && providerRoutingKind(model) !== 'direct';
  return [usualRouteChatCost(test), ...(needsControls ? usualControlChatsCost(ctx, node) : [])];
};

export const routeTestCost: Estimate = (test, ctx) => [...routeChatCost(test, ctx), ...usualRouteMemberCost(ctx, test)];
