import type { Route } from '../../cluster-file/cluster.js';
import { hasChosenTimeout } from '../../cluster-file/timeouts.js';
import type { TestCase } from '../../model/test-case.js';
import type { CheckContext, Cost, CostPart } from '../check.js';
import { chatsFor, costOfReads } from '../cost-parts.js';
import { routesOf } from '../declared-routes.js';
import { globalIdentities, identityOf, isEffectAllowed, probedNodes } from '../nodes.js';
import { providerRoutingKind } from '../probes/chat.js';

/** The assumed maximum number of providers behind one route. */
export const MAX_MEMBERS = 16;

export function chatCases(ctx: CheckContext, check: string, routes: readonly Route[]): readonly TestCase[] {
  const routeIdentityPairs = routes.flatMap((route) => route.identities.map((identity) => ({ check, identity, route: route.id })));
  const casesOnNodes = probedNodes(ctx.cluster).flatMap(({ id }) =>
    routeIdentityPairs.map((pair) => ({ ...pair, node: id, entry: 'direct' as const })),
  );
  return ctx.cluster.entry === undefined
    ? casesOnNodes
    : [...casesOnNodes, ...routeIdentityPairs.map((pair) => ({ ...pair, entry: 'balancer' as const }))];
}

/** Before a chat, the run reads listings from the node (such as its rotations) to learn the route's providers. This is an allowance for them. */
const LISTINGS_BEFORE_CHAT = 4;

export const readCountBeforeChat = ({ cluster }: CheckContext): number => globalIdentities(cluster).length + LISTINGS_BEFORE_CHAT;

/** Returns the maximum cost of a chat test case, with its control chats. */
export function chatCost(ctx: CheckContext, test: TestCase): Cost {
  if (!isEffectAllowed(ctx, 'spends')) return { requests: 0, completions: 0 };
  const route = routesOf(ctx).find(({ id }) => id === test.route);
  const model = ctx.contract.parseModel(route?.model ?? '');
  const identity = identityOf(ctx.cluster, test.identity ?? '');
  // A model may be offered at several endpoints. The next one is tried only if the previous one does not know the route.
  const endpoints = model === undefined || identity === undefined ? 1 : Math.max(1, ctx.contract.chatWays(model, identity).length);
  const isSingleProvider = model !== undefined && providerRoutingKind(model) === 'direct';
  const nodeCount = probedNodes(ctx.cluster).length;
  // A slow response is confirmed by a second chat.
  const hasTimeLimit = ctx.cluster.routes.some(
    (declaredRoute) => declaredRoute.expect.maxLatencyMs !== undefined || hasChosenTimeout(ctx.cluster.limits, declaredRoute),
  );
  const attempts = hasTimeLimit ? 2 : 1;
  // A node gets the chat at each endpoint, and for a group also a control chat for each provider.
  const chatsPerNode = endpoints + (isSingleProvider ? 0 : MAX_MEMBERS);
  const chatsPerAttempt = test.node === undefined ? chatsPerNode * nodeCount + endpoints : chatsPerNode;
  const completions = attempts * chatsPerAttempt;
  return { requests: completions + nodeCount * readCountBeforeChat(ctx), completions };
}

/**
 * Splits the maximum cost of a chat on one node into an individual and a shared part. All test cases read the same listings of the other
 * nodes, so a plan counts those once. Otherwise the cost would grow with the square of the number of nodes.
 */
export function splitOffSharedReadCost({ requests, completions }: Cost, { node }: TestCase, ctx: CheckContext): readonly CostPart[] {
  if (node === undefined || requests === 0) return [{ requests, completions }];
  const nodeCount = probedNodes(ctx.cluster).length;
  const readsPerNode = readCountBeforeChat(ctx);
  // `requests` includes the reads of all nodes. The individual part keeps only the reads of the test case's own node.
  const individual = { requests: requests - (nodeCount - 1) * readsPerNode, completions };
  return nodeCount === 1 ? [individual] : [individual, costOfReads(nodeCount * readsPerNode, 'listings of all nodes')];
}

/** An estimate cannot know the members of a rotation. It assumes this many providers in the cluster. */
export const USUAL_PROVIDERS = 3;
/** A preferred member and a spare. */
const FEWEST_PROVIDERS = 2;

const CONTROL_PURPOSE = 'a control chat shows that each provider of a route works';

export const usualRouteChatCost = ({ node, identity, route }: Omit<TestCase, 'check'>): CostPart =>
  chatsFor('the declared routes, for each identity and target', 1, `chat ${node} ${identity} ${route}`);

/**
 * Returns the estimated cost of the listings and control chats before a rotation. If a provider has a declared route of its own, the chat of
 * that route also serves as the control chat, so both costs get the same label. Only the remaining providers need extra chats.
 */
export function usualControlChatsCost({ cluster, contract }: CheckContext, node: string): readonly CostPart[] {
  const singleProviderRoutes = cluster.routes
    .filter(({ model }) => contract.parseModel(model)?.kind === 'provider')
    .slice(0, USUAL_PROVIDERS);
  const otherProviders = USUAL_PROVIDERS - singleProviderRoutes.length;
  return [
    ...['rotations', 'autoselects'].map((listing) => costOfReads(1, `${listing} ${node}`)),
    costOfReads(globalIdentities(cluster).length > 0 && !cluster.allow.includes('harm') ? USUAL_PROVIDERS : 0, `provider listings ${node}`),
    ...singleProviderRoutes.map(({ id, identities: [identity = ''] }) => usualRouteChatCost({ node, identity, route: id })),
    {
      ...chatsFor(
        `${CONTROL_PURPOSE} on each node (${FEWEST_PROVIDERS} to ${USUAL_PROVIDERS} providers assumed)`,
        otherProviders,
        `controls ${node}`,
      ),
      chatsOfProvider: 1,
      fewestChats: Math.max(0, FEWEST_PROVIDERS - singleProviderRoutes.length),
    },
  ];
}
