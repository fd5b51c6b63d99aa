import type { Route } from '../../cluster-file/cluster.js';
import { hasChosenTimeout } from '../../cluster-file/timeouts.js';
import type { TestCase } from '../../model/test-case.js';
import type { CheckContext, Cost, CostPart } from '../core/check.js';
import { chats, reads } from '../core/cost-parts.js';
import { allowed, globalIdentities, identityOf, probedNodes } from '../core/nodes.js';

// Lists the test cases of checks that chat over the declared routes, and estimates their cost. A route may lead to a rotation, which is a
// group of providers. Before a rotation is called, each of its providers gets a direct "control" chat that shows whether it works.

/** The assumed maximum number of providers behind one route. */
export const MAX_MEMBERS = 16;

/** Returns a test case for each route and each of its identities, on every node and through the balancer. */
export function chatCases(ctx: CheckContext, check: string, routes: readonly Route[]): readonly TestCase[] {
  const pairs = routes.flatMap((route) => route.identities.map((identity) => ({ check, identity, route: route.id })));
  const direct = probedNodes(ctx.cluster).flatMap(({ id }) => pairs.map((pair) => ({ ...pair, node: id, entry: 'direct' as const })));
  return ctx.cluster.entry === undefined ? direct : [...direct, ...pairs.map((pair) => ({ ...pair, entry: 'balancer' as const }))];
}

const LISTINGS_BEFORE_CHAT = 4;

/** Returns how many reads a node gets before a chat: a test of each global token, and the listings. */
export const readsBeforeChat = ({ cluster }: CheckContext): number => globalIdentities(cluster).length + LISTINGS_BEFORE_CHAT;

/** Returns the maximum cost of a chat test case, including the control chats before it. */
export function chatCost(ctx: CheckContext, testCase: TestCase): Cost {
  if (!allowed(ctx, 'spends')) return { requests: 0, completions: 0 };
  const route = ctx.cluster.routes.find(({ id }) => id === testCase.route);
  const model = ctx.contract.parseModel(route?.model ?? '');
  const identity = identityOf(ctx.cluster, testCase.identity ?? '');
  const kind = model?.kind;
  // A model may be offered at several endpoints. The next one is tried only if the previous one does not know the route.
  const endpoints = model === undefined || identity === undefined ? 1 : Math.max(1, ctx.contract.chatWays(model, identity).length);
  const isDirect = kind === 'provider' || kind === 'user-provider';
  const nodes = probedNodes(ctx.cluster).length;
  // A slow response is confirmed by a second chat.
  const hasTimeLimit = ctx.cluster.routes.some(
    (declaredRoute) => declaredRoute.expect.maxLatencyMs !== undefined || hasChosenTimeout(ctx.cluster.limits, declaredRoute),
  );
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
  // A test case without a node goes through the balancer, and its cost is not split.
  if (node === undefined || requests === 0) return [{ requests, completions }];
  const nodes = probedNodes(ctx.cluster).length;
  const perNode = readsBeforeChat(ctx);
  const individual = { requests: requests - (nodes - 1) * perNode, completions };
  return nodes === 1 ? [individual] : [individual, reads(nodes * perNode, 'listings of all nodes')];
}

/** An estimate cannot know the members of a rotation. It assumes this many providers in the cluster. */
const USUAL_PROVIDERS = 3;

/** Returns the estimated cost of one chat over a declared route. Costs with the same label are counted once, even across checks. */
export const usualRouteChat = ({ node, identity, route }: Omit<TestCase, 'check'>): CostPart =>
  chats(1, `chat ${node} ${identity} ${route}`);

/** Returns the estimated cost of the listings and control chats before a rotation. A declared direct route doubles as a control chat. */
export function usualControls({ cluster, contract }: CheckContext, node: string): readonly CostPart[] {
  const directRoutes = cluster.routes.filter(({ model }) => contract.parseModel(model)?.kind === 'provider').slice(0, USUAL_PROVIDERS);
  return [
    ...['rotations', 'autoselects'].map((listing) => reads(1, `${listing} ${node}`)),
    ...directRoutes.map(({ id, identities: [identity = ''] }) => usualRouteChat({ node, identity, route: id })),
    chats(USUAL_PROVIDERS - directRoutes.length, `controls ${node}`),
  ];
}
