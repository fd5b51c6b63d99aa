/**
 * Estimates what each test case sends to the nodes and the balancer if the cluster is healthy. A healthy run repeats nothing, so this is
 * far below the upper bound. `usual-cost.test.ts` compares the sum with what the checks really send.
 */

import { balancerRootRequests } from '../engine/balancer/balancer-roots.js';
import { connectionRequests } from '../engine/balancer/new-connections.js';
import { usualControlChatsCost, usualRouteChatCost } from '../engine/chat/chat-cases.js';
import { usualRouteMemberCost } from '../engine/chat/route-member-tests.js';
import type { CheckContext, CostPart } from '../engine/check.js';
import { whyChangesAreForbidden } from '../engine/convergence.js';
import { chatsFor, costOfReads } from '../engine/cost-parts.js';
import { routesOf, specRouteTo } from '../engine/declared-routes.js';
import { globalIdentities, isEffectAllowed, probedNodes, testUserOf, userIdentities } from '../engine/nodes.js';
import { declaredRouteOf, providerRoutingKind } from '../engine/probes/chat.js';
import { toNode } from '../engine/probes/http.js';
import { testsSpecStreams } from '../engine/streaming-specs.js';
import { SPECS_CHECK } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';
import { SESSION_CONNECTIONS } from './audit/dashboard-session/sticky.js';
import { concurrentClients } from './audit/isolation/clients.js';
import { CHATS_PER_CLIENT } from './audit/isolation/marked-chats.js';
import { protectedPaths } from './audit/private-responses/protected-paths.js';
import { protectedPathRound, sendingOrderOf } from './audit/private-responses/rounds.js';
import { CONNECTIONS } from './audit/separate-processes/workers.js';
import { needsSpecRoute } from './spec-route-cases.js';
import { cacheWritingChats, mayUseControlChats } from './verify/shared-cache/cache-writing-chats.js';
import { mayInsertCanary } from './verify/shared-database/canary-row.js';
import { mayRequestDashboard } from './verify/shared-database/dashboard-log.js';
import { balancerRequestCount } from './verify/shared-database/entry-dashboard.js';
import { neighbourOfPart } from './verify/shared-database/neighbour.js';
import { usageProbe } from './verify/shared-database/usage-probe.js';
import { usualSpecCost } from './verify/specs/check.js';
import { specsByPart } from './verify/specs/own-text.js';
import { specThatCalls } from './verify/specs/route-call.js';
import { clientChats } from './watch/balancer-parity/client-headers.js';
import { deliveryRequests } from './watch/delivery.js';
import { WORKER_CONNECTIONS } from './watch/node-health/steady.js';
import { watchRequests } from './watch/node-health/watch.js';

type Estimate = (testCase: TestCase, ctx: CheckContext) => readonly CostPart[];

/** The check `node-health` watches the nodes until `observeMs` is over. The other probes come first, and leave about this share of the time. */
const WATCHED_SHARE = 2 / 3;

const noRequests: Estimate = () => [];

const ifSpending =
  (estimate: Estimate): Estimate =>
  (testCase, ctx) =>
    isEffectAllowed(ctx, 'spends') ? estimate(testCase, ctx) : [];

const mayWrite = (ctx: CheckContext): boolean => isEffectAllowed(ctx, 'mutates') && testUserOf(ctx.cluster) !== undefined;

const readsIfChangesAllowed =
  (requests: number): Estimate =>
  (_testCase, ctx) =>
    mayWrite(ctx) && whyChangesAreForbidden(ctx) === undefined ? [costOfReads(requests)] : [];

const tokenProbeCost = (node: string | undefined, ctx: CheckContext): CostPart =>
  costOfReads(globalIdentities(ctx.cluster).length, `tokens ${node}`);
const connectionCost = (node: string, ctx: CheckContext): CostPart =>
  costOfReads(connectionRequests(ctx, node).length, `connections ${node}`);
const balancerRootCost = (ctx: CheckContext): CostPart => costOfReads(balancerRootRequests(ctx).length, 'balancer roots');

/**
 * Estimates a test case that reads one endpoint of a node, such as the list of models.
 * The root page and the version cost nothing, because the run has already requested them to detect the AISBF release.
 */
const endpointRead: Estimate = ({ node, part = '' }, ctx) => {
  const isPublic = part === 'models' || part === 'models-v1';
  const isAlreadyRequested = part === 'root' || part === 'version';
  const lacksToken = !isPublic && globalIdentities(ctx.cluster).length === 0;
  if (isAlreadyRequested || lacksToken) return [];
  return [tokenProbeCost(node, ctx), costOfReads(1, `${part} ${node}`)];
};

const nodeHealth: Estimate = ({ node = '', part }, ctx) => {
  if (part === undefined) return [tokenProbeCost(node, ctx)];
  if (part === 'connections') return [connectionCost(node, ctx)];
  const isWatched = isEffectAllowed(ctx, 'spends') && ctx.cluster.limits.observeMs > 0;
  return [
    costOfReads(userIdentities(ctx.cluster).length > 0 ? WORKER_CONNECTIONS : 0),
    costOfReads(deliveryRequests(ctx, toNode(node)).length),
    costOfReads(isWatched ? Math.round(watchRequests(ctx, node).length * WATCHED_SHARE) : 0),
  ];
};

/** Estimates the check `identities`. The check `auth-matrix` shares these requests, so they are counted twice. That adds about 3% to a run. */
const identities: Estimate = ({ node, part }) => {
  const isFree = node === undefined || part === 'no-token' || part === 'environment';
  return isFree ? [] : [costOfReads(1)];
};

const routeChat: Estimate = (testCase, ctx) => {
  const { node, route } = testCase;
  const model = ctx.contract.parseModel(routesOf(ctx).find(({ id }) => id === route)?.model ?? '');
  // Each provider of a rotation or an autoselect first gets a direct chat as a control.
  const needsControls = node !== undefined && model !== undefined && providerRoutingKind(model) !== 'direct';
  return [usualRouteChatCost(testCase), ...(needsControls ? usualControlChatsCost(ctx, node) : [])];
};

const routeTest: Estimate = (testCase, ctx) => [...routeChat(testCase, ctx), ...usualRouteMemberCost(ctx, testCase)];

const sharedDatabase: Estimate = ({ node, part }, ctx) => {
  if (part === 'dashboard') return [costOfReads(balancerRequestCount(ctx))];
  if (node === undefined) return neighbourOfPart(ctx, part) === undefined ? [] : [costOfReads(2)];
  const needsChat = !mayInsertCanary(ctx) && usageProbe(ctx, node) !== undefined;
  if (needsChat)
    return [chatsFor('a usage row shows that each node uses the shared database', 1), costOfReads(mayRequestDashboard(ctx) ? 1 : 0)];
  return mayWrite(ctx) || mayRequestDashboard(ctx) ? [costOfReads(1)] : [];
};

/** The chat that writes an entry is counted under `route-matrix`, unless a spec stands for that route. */
const sharedCache: Estimate = (testCase, ctx) => {
  if (testCase.part === 'read') return [chatsFor('each node reads the cached response of another; no provider is called', 1)];
  if (specsByPart(ctx).has(testCase.part ?? ''))
    return [chatsFor("each spec's own text, if the response cache holds it; no provider is called", 1)];
  const [writer] = mayUseControlChats(ctx) ? [] : cacheWritingChats(ctx);
  const route = writer && (declaredRouteOf(ctx, writer) ?? specRouteTo(ctx, writer.model));
  const call = writer && route && { ...testCase, identity: writer.identity.id, route: route.id };
  if (call === undefined || !(route?.isFromSpecs || specThatCalls(ctx, call))) return [];
  return [{ ...usualRouteChatCost(call), purpose: 'each node writes to the response cache' }];
};

/** The chat through the balancer is first sent to each node. `route-matrix` pays for all of them, except on a spec's route. */
const duplicateChats: Estimate = (testCase, ctx) => {
  if (!needsSpecRoute(ctx, testCase)) return routeChat(testCase, ctx);
  const calls = [testCase, ...probedNodes(ctx.cluster).map(({ id }) => ({ ...testCase, node: id }))];
  return calls.map((call) => ({ ...usualRouteChatCost(call), purpose: 'a chat through the balancer is executed once' }));
};

const isolation: Estimate = ({ node }, ctx) => {
  // The test cases without a node compare chats of other checks.
  if (node === undefined) return [];
  const purpose = 'concurrent users get their own answers';
  const clients = concurrentClients(ctx);
  const controls = clients
    .filter(({ model }) => specRouteTo(ctx, model) !== undefined)
    .map(({ identity, route }) => ({ ...usualRouteChatCost({ node, identity: identity.id, route }), purpose }));
  return [chatsFor(purpose, clients.length * CHATS_PER_CLIENT), ...controls];
};

const privateResponses: Estimate = ({ part }, ctx) => {
  const kind = part === 'kept' ? 'kept' : 'concurrent';
  return [
    balancerRootCost(ctx),
    ...protectedPaths(ctx).map((path) => {
      const round = protectedPathRound(ctx, kind, path);
      return costOfReads(sendingOrderOf(kind, round).length);
    }),
  ];
};

const ESTIMATES: Readonly<Record<string, Estimate>> = {
  'node-health': nodeHealth,
  'node-models': endpointRead,
  'clock-skew': noRequests,
  tls: noRequests,
  'separate-processes': () => [costOfReads(CONNECTIONS.usual)],
  identities,
  'auth-matrix': () => [costOfReads(1)],
  // A test token is changed 4 times, and is tried after each change.
  revocation: readsIfChangesAllowed(4),
  // The part `login` sends 1 request. The part `honoured` sends a node the sessions that up to 3 nodes created.
  'dashboard-session': ({ part, entry }, { cluster }) => {
    if (entry === 'balancer') return [costOfReads(1 + SESSION_CONNECTIONS, 'dashboard through the balancer')];
    return [costOfReads(part === 'honoured' ? Math.min(3, probedNodes(cluster).length) : 1)];
  },
  'same-inventory': endpointRead,
  'same-version': endpointRead,
  consistency: () => [costOfReads(1)],
  'database-state': noRequests,
  'shared-database': sharedDatabase,
  'migration-level': noRequests,
  'same-user-config': () => [costOfReads(1)],
  // A node gets 3 reloads, and 2 listings that show the change.
  'config-convergence': readsIfChangesAllowed(5),
  'redis-health': noRequests,
  'shared-cache': ifSpending(sharedCache),
  // Every part other than `declared` and `strays` is the name of a neighbouring environment, which gets 1 read and 1 chat.
  'prefix-isolation': ifSpending(({ part }) =>
    part === 'declared' || part === 'strays' ? [] : [costOfReads(1), chatsFor('each neighbour caches under its own prefix', 1)],
  ),
  isolation: ifSpending(isolation),
  'balancer-parity': ({ node }, ctx) =>
    node === undefined
      ? [balancerRootCost(ctx), costOfReads(deliveryRequests(ctx, { kind: 'balancer' }).length + clientChats(ctx).length)]
      : [connectionCost(node, ctx)],
  'private-responses': privateResponses,
  'request-size': () => [costOfReads(1)],
  'cross-origin': () => [costOfReads(1)],
  'route-matrix': ifSpending((testCase, ctx) => (specThatCalls(ctx, testCase) === undefined ? routeTest(testCase, ctx) : [])),
  'duplicate-chats': ifSpending(duplicateChats),
  latency: ifSpending(routeTest),
  cost: ifSpending(routeChat),
  streaming: ifSpending((testCase) => (testsSpecStreams(testCase) ? [] : [chatsFor('streams arrive whole and unbuffered', 1)])),
  [SPECS_CHECK]: usualSpecCost,
};

/** Returns the usual cost of a test case. Returns undefined for custom checks, and for checks whose usual cost is close to their upper bound. */
export const usualCostOf = (testCase: TestCase, ctx: CheckContext): readonly CostPart[] | undefined =>
  Object.hasOwn(ESTIMATES, testCase.check) ? ESTIMATES[testCase.check]?.(testCase, ctx) : undefined;
