import type { Route } from '../../cluster-file/cluster.js';
import { hasChosenTimeout } from '../../cluster-file/timeouts.js';
import type { TestCase } from '../../model/test-case.js';
import type { CheckContext, Cost } from '../core/check.js';
import { allowed, globalIdentities, identityOf, probedNodes } from '../core/nodes.js';

/** A rotation's members are asked directly first; this many are thought to be the most that one route may reach. */
export const MAX_MEMBERS = 16;

/** Each route by each of its identities through each node, and through the balancer. */
export function chatCases(ctx: CheckContext, check: string, routes: readonly Route[]): readonly TestCase[] {
  const pairs = routes.flatMap((route) => route.identities.map((identity) => ({ check, identity, route: route.id })));
  const direct = probedNodes(ctx.cluster).flatMap(({ id }) => pairs.map((pair) => ({ ...pair, node: id, entry: 'direct' as const })));
  return ctx.cluster.entry === undefined ? direct : [...direct, ...pairs.map((pair) => ({ ...pair, entry: 'balancer' as const }))];
}

/** What such a test case can ask for at most, the controls before it included. */
export function chatCost(ctx: CheckContext, testCase: TestCase): Cost {
  if (!allowed(ctx, 'spends')) return { requests: 0, completions: 0 };
  const route = ctx.cluster.routes.find(({ id }) => id === testCase.route);
  const model = ctx.contract.parseModel(route?.model ?? '');
  const identity = identityOf(ctx.cluster, testCase.identity ?? '');
  const kind = model?.kind;
  // Each is tried where the one before it led nowhere.
  const ways = model === undefined || identity === undefined ? 1 : Math.max(1, ctx.contract.chatWays(model, identity).length);
  const isDirect = kind === 'provider' || kind === 'user-provider';
  const nodes = probedNodes(ctx.cluster).length;
  // A late answer is looked at twice.
  const looks = ctx.cluster.routes.some((one) => one.expect.maxLatencyMs !== undefined || hasChosenTimeout(ctx.cluster.limits, one))
    ? 2
    : 1;
  const chats =
    looks * ((ways + (isDirect ? 0 : MAX_MEMBERS)) * (testCase.node === undefined ? nodes : 1) + (testCase.node === undefined ? ways : 0));
  return { requests: chats + nodes * (globalIdentities(ctx.cluster).length + 4), completions: chats };
}
