/**
 * Estimates what each test case sends to the nodes and the balancer if the cluster is healthy. A healthy run repeats nothing, so this is far
 * below the upper bound. `usual-cost.test.ts` compares the sum with what the checks really send.
 *
 * `costOfReads(n)` stands for n plain requests and `costOfChats(n)` for n chats. Costs with the same label (the second argument) are counted once.
 * A test case's `part` says which of its check's tests it is.
 */

import { SPECS_CHECK } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';
import { usualCostParts } from '../specs/cost.js';
import type { CheckContext, CostPart } from './core/check.js';
import { costOfChats, costOfReads } from './core/cost-parts.js';
import { globalIdentities, isEffectAllowed, probedNodes, testUserOf, userIdentities } from './core/nodes.js';
import { concurrentClients } from './isolation/clients.js';
import { CHATS_PER_CLIENT } from './isolation/marked-chats.js';
import { WORKER_CONNECTIONS } from './node-health/steady.js';
import { watchRequests } from './node-health/watch.js';
import { protectedPaths } from './private-responses/protected-paths.js';
import { protectedPathRound, sendingOrderOf } from './private-responses/rounds.js';
import { providerRoutingKind } from './probes/chat.js';
import { toNode } from './probes/http.js';
import { balancerRootRequests } from './scenarios/balancer-roots.js';
import { usualControlChatsCost, usualRouteChatCost } from './scenarios/chat-cases.js';
import { whyChangesAreForbidden } from './scenarios/convergence.js';
import { deliveryRequests } from './scenarios/delivery.js';
import { connectionRequests } from './scenarios/new-connections.js';
import { CONNECTIONS } from './separate-processes/workers.js';
import { runnableTest } from './specs/check.js';

type Estimate = (testCase: TestCase, ctx: CheckContext) => readonly CostPart[];

/** Nodes are watched only for what is left of `observeMs` after the other probes, which is about this share of it. */
const WATCHED_SHARE = 2 / 3;

const noRequests: Estimate = () => [];

/** Applies an estimate only if the run may send chats, which cost money. */
const ifSpending =
  (estimate: Estimate): Estimate =>
  (testCase, ctx) =>
    isEffectAllowed(ctx, 'spends') ? estimate(testCase, ctx) : [];

const mayWrite = (ctx: CheckContext): boolean => isEffectAllowed(ctx, 'mutates') && testUserOf(ctx.cluster) !== undefined;

/** Estimates this many requests, but only if the run may change the cluster's data. */
const ifChanging =
  (requests: number): Estimate =>
  (_testCase, ctx) =>
    mayWrite(ctx) && whyChangesAreForbidden(ctx) === undefined ? [costOfReads(requests)] : [];

const tokenProbes = (node: string | undefined, ctx: CheckContext): CostPart =>
  costOfReads(globalIdentities(ctx.cluster).length, `tokens ${node}`);
const connections = (node: string, ctx: CheckContext): CostPart => costOfReads(connectionRequests(ctx, node).length, `connections ${node}`);
const throughBalancer = (ctx: CheckContext): CostPart => costOfReads(balancerRootRequests(ctx).length, 'balancer roots');

/** Estimates a test case that reads one listing. The root page and the version are free, because detecting the release has requested them. */
const listing: Estimate = ({ node, part = '' }, ctx) => {
  const isOpen = part === 'models' || part === 'models-v1';
  if (part === 'root' || part === 'version' || (!isOpen && globalIdentities(ctx.cluster).length === 0)) return [];
  return [tokenProbes(node, ctx), costOfReads(1, `${part} ${node}`)];
};

const nodeHealth: Estimate = ({ node = '', part }, ctx) => {
  if (part === undefined) return [tokenProbes(node, ctx)];
  if (part === 'connections') return [connections(node, ctx)];
  const isWatched = isEffectAllowed(ctx, 'spends') && ctx.cluster.limits.observeMs > 0;
  return [
    costOfReads(userIdentities(ctx.cluster).length > 0 ? WORKER_CONNECTIONS : 0),
    costOfReads(deliveryRequests(ctx, toNode(node)).length),
    costOfReads(isWatched ? Math.round(watchRequests(ctx, node).length * WATCHED_SHARE) : 0),
  ];
};

/** The check `auth-matrix` sends every request of the check `identities` too. They are counted twice, which is about 3% of a run. */
const identities: Estimate = ({ node, part }) => {
  const isFree = node === undefined || part === 'no-token' || part === 'environment';
  return isFree ? [] : [costOfReads(1)];
};

const routeChat: Estimate = (testCase, ctx) => {
  const { node, route } = testCase;
  const model = ctx.contract.parseModel(ctx.cluster.routes.find(({ id }) => id === route)?.model ?? '');
  // Before a rotation or an autoselect is called, direct control chats test its providers.
  const needsControls = node !== undefined && model !== undefined && providerRoutingKind(model) !== 'direct';
  return [usualRouteChatCost(testCase), ...(needsControls ? usualControlChatsCost(ctx, node) : [])];
};

const privateResponses: Estimate = ({ part }, ctx) => {
  const kind = part === 'kept' ? 'kept' : 'concurrent';
  return [
    throughBalancer(ctx),
    ...protectedPaths(ctx).map((subject) => costOfReads(sendingOrderOf(kind, protectedPathRound(ctx, kind, subject)).length)),
  ];
};

const specs: Estimate = (testCase, ctx) => {
  const test = runnableTest(ctx, testCase);
  return test === undefined ? [] : usualCostParts(test);
};

/** The estimate of each built-in check, by its id. */
const ESTIMATES: Readonly<Record<string, Estimate>> = {
  'node-health': nodeHealth,
  'node-models': listing,
  'clock-skew': noRequests,
  tls: noRequests,
  'separate-processes': () => [costOfReads(CONNECTIONS.usual)],
  identities,
  'auth-matrix': () => [costOfReads(1)],
  // The canary token is tried after each of its 4 changes.
  revocation: ifChanging(4),
  // A node gets one login, and the sessions of up to 3 nodes.
  'dashboard-session': ({ part }, { cluster }) => [costOfReads(part === 'honoured' ? Math.min(3, probedNodes(cluster).length) : 1)],
  'same-inventory': listing,
  'same-version': listing,
  consistency: () => [costOfReads(1)],
  'database-state': noRequests,
  'shared-database': ({ node }, ctx) => (node !== undefined && mayWrite(ctx) ? [costOfReads(1)] : []),
  'migration-level': noRequests,
  'same-user-config': () => [costOfReads(1)],
  // A node gets 3 reloads, and 2 listings that show the change.
  'config-convergence': ifChanging(5),
  'redis-health': noRequests,
  // The write is a chat of `route-matrix`, and the read repeats it on another node.
  'shared-cache': ifSpending(({ part }) => (part === 'read' ? [costOfChats(1)] : [])),
  'prefix-isolation': ifSpending(({ part }) => (part === 'declared' || part === 'strays' ? [] : [costOfReads(1), costOfChats(1)])),
  // The test cases without a node compare chats of other checks.
  isolation: ifSpending(({ node }, ctx) => (node === undefined ? [] : [costOfChats(concurrentClients(ctx).length * CHATS_PER_CLIENT)])),
  'balancer-parity': ({ node }, ctx) =>
    node === undefined ? [throughBalancer(ctx), costOfReads(deliveryRequests(ctx, { kind: 'balancer' }).length)] : [connections(node, ctx)],
  'private-responses': privateResponses,
  'request-size': () => [costOfReads(1)],
  'cross-origin': () => [costOfReads(1)],
  'route-matrix': ifSpending(routeChat),
  'duplicate-chats': ifSpending(routeChat),
  latency: ifSpending(routeChat),
  cost: ifSpending(routeChat),
  streaming: ifSpending(() => [costOfChats(1)]),
  [SPECS_CHECK]: specs,
};

/** Returns the usual cost of a test case. Undefined if its check sends about its upper bound, or is a user's own check with only a bound. */
export const usualCostOf = (testCase: TestCase, ctx: CheckContext): readonly CostPart[] | undefined =>
  Object.hasOwn(ESTIMATES, testCase.check) ? ESTIMATES[testCase.check]?.(testCase, ctx) : undefined;
