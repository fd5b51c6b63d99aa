import type { Route } from '../../cluster-file/cluster.js';
import { hasChosenTimeout } from '../../cluster-file/timeouts.js';
import type { TestCase } from '../../model/test-case.js';
import type { CheckContext, Cost, CostPart } from '../core/check.js';
import { chats, reads } from '../core/cost-parts.js';
import { allowed, globalIdentities, identityOf, probedNodes } from '../core/nodes.js';

/** The assumed maximum number of providers behind one route. Each gets a direct control chat before the rotation is called. */
export const MAX_MEMBERS = 16;

/** Returns a test case for each route and each of its identities, on every node and through the balancer. */
export function chatCases(ctx: CheckContext, check: string, routes: readonly Route[]): readonly TestCase[] {
  const pairs = routes.flatMap((route) => route.identities.map((identity) => ({ check, identity, route: route.id })));
  const direct = probedNodes(ctx.cluster).flatMap(({ id }) => pairs.map((pair) => ({ ...pair, node: id, entry: 'direct' as const })));
  return ctx.cluster.entry === undefined ? direct : [...direct, ...pairs.map((pair) => ({ ...pair, entry: 'balancer' as const }))];
}

/** A chat needs the token probes and 4 listings of a node. */
export const readsBeforeChat = ({ cluster }: CheckContext): number => globalIdentities(cluster).length + 4;

/** Returns the maximum cost of a chat test case, including the control chats before it. */
export function chatCost(ctx: CheckContext, testCase: TestCase): Cost {
  if (!allowed(ctx, 'spends')) return { requests: 0, completions: 0 };
  const route = ctx.cluster.routes.find(({ id }) => id === testCase.route);
  const model = ctx.contract.parseModel(route?.model ?? '');
  const identity = identityOf(ctx.cluster, testCase.identity ?? '');
  const kind = model?.kind;
  // The next endpoint is tried only if the previous one does not know the route.
  const endpoints = model === undefined || identity === undefined ? 1 : Math.max(1, ctx.contract.chatWays(model, identity).length);
  const isDirect = kind === 'provider' || kind === 'user-provider';
  const nodes = probedNodes(ctx.cluster).length;
  // A slow response is confirmed by a second chat.
  const hasTimeLimit = ctx.cluster.routes.some((one) => one.expect.maxLatencyMs !== undefined || hasChosenTimeout(ctx.cluster.limits, one));
  const attempts = hasTimeLimit ? 2 : 1;
  const chatsPerNode = endpoints + (isDirect ? 0 : MAX_MEMBERS);
  // A chat through the balancer is first sent to every node.
  const chatsPerAttempt = testCase.node === undefined ? chatsPerNode * nodes + endpoints : chatsPerNode;
  const completions = attempts * chatsPerAttempt;
  return { requests: completions + nodes * readsBeforeChat(ctx), completions };
}

/**
 * Splits the maximum cost of a chat on one node into an individual and a shared part. All test cases read the same listings of the other
 * nodes, so a plan counts those once. Otherwise the cost would grow with the square of the number of nodes.
 */
export function withSharedReads({ requests, completions }: Cost, { node }: TestCase, ctx: CheckContext): readonly CostPart[] {
  if (node === undefined || requests === 0) return [{ requests, completions }];
  const [nodes, perNode] = [probedNodes(ctx.cluster).length, readsBeforeChat(ctx)];
  const individual = { requests: requests - (nodes - 1) * perNode, completions };
  return nodes === 1 ? [individual] : [individual, reads(nodes * perNode, 'listings of all nodes')];
}

/** An estimate cannot know the members of a rotation. It assumes this many providers in the cluster. */
const USUAL_PROVIDERS = 3;

/** The estimate of one chat of a declared route, which several checks share. */
export const usualRouteChat = ({ node, identity, route }: Omit<TestCase, 'check'>): CostPart =>
  chats(1, `chat ${node} ${identity} ${route}`);

/** The listings and direct chats that a node usually gets before a rotation. A declared direct route serves as one of these chats. */
export function usualControls({ cluster, contract }: CheckContext, node: string): readonly CostPart[] {
  const directRoutes = cluster.routes.filter(({ model }) => contract.parseModel(model)?.kind === 'provider').slice(0, USUAL_PROVIDERS);
  return [
    ...['rotations', 'autoselects'].map((listing) => reads(1, `${listing} ${node}`)),
    ...directRoutes.map(({ id, identities: [identity = ''] }) => usualRouteChat({ node, identity, route: id })),
    chats(USUAL_PROVIDERS - directRoutes.length, `controls ${node}`),
  ];
}
