import type { Cost, CostPart } from '../checks/core/check.js';
import { costOfChats, costOfReads } from '../checks/core/cost-parts.js';
import { nodesReachedThrough, probedNodes } from '../checks/core/nodes.js';
import { providerRoutingKind } from '../checks/probes/chat.js';
import { MAX_MEMBERS, readCountBeforeChat, usualControlChatsCost } from '../checks/scenarios/chat-cases.js';
import type { Destination } from '../model/probe-request.js';
import type { SpecStep } from '../model/spec.js';
import { allStepsOf } from './permissions.js';
import { maxPolls } from './poll.js';
import { dashboardAccountOf } from './send/login.js';
import { planReloadAfter } from './send/reload.js';
import { isStoreAction } from './send/store-request.js';
import type { SpecTest } from './step-call.js';
import { stepTargets } from './targets.js';
import { isSingleStepReadSpec } from './test-run.js';

/*
 * Estimates how many requests and completions a spec (a test that the user wrote in YAML) sends, for dry runs and budgets.
 *
 * Before a chat, each node gets some preparation: listings of its routes, and control chats. A control chat goes directly to one provider, to prove
 * that the provider works. It precedes a stream, and any route that chooses among several providers (its members).
 * A cost is a list of parts. Parts with the same `sharedAs` key are counted once in a run.
 */

/** A chat may be sent under 2 names: as a global route, and as the user's own route. */
const MAX_ROUTE_NAMES = 2;

/** Returns the maximum number of control chats that one node receives before this step. */
function maxControls({ ctx }: SpecTest, { action }: SpecStep): number {
  if (action.kind !== 'chat') return MAX_MEMBERS;
  const model = ctx.contract.parseModel(action.model);
  const namesOneProvider = model !== undefined && providerRoutingKind(model) === 'direct';
  if (!namesOneProvider) return MAX_MEMBERS;
  return action.fields['stream'] === true ? 1 : 0;
}

const comparesNodes = ({ expect }: SpecStep): boolean => expect.some(({ kind }) => kind === 'sameOnAllNodes');

/**
 * Returns a key for the step's route, because all specs that call the route as the same identity share its preparation.
 * Returns undefined if the model contains a `{{variable}}`, which may change the route.
 */
function routeKey({ identity }: SpecTest, { action, as }: SpecStep): string | undefined {
  if (action.kind !== 'chat' || action.model.includes('{')) return undefined;
  return JSON.stringify([as ?? identity, action.model, action.fields['stream'] === true]);
}

/** Returns the cost of preparing the nodes that a step's chat may reach. */
function preparationParts(test: SpecTest, step: SpecStep, targets: readonly Destination[]): readonly CostPart[] {
  const { ctx } = test;
  const controls = maxControls(test, step);
  const route = routeKey(test, step);
  const partFor = (scope: string, nodes: number): CostPart => ({
    requests: nodes * (controls + readCountBeforeChat(ctx)),
    completions: nodes * controls,
    sharedAs: route && `route ${route} on ${scope}`,
  });
  if (comparesNodes(step)) return [partFor('all nodes', probedNodes(ctx.cluster).length)];
  return targets.flatMap((to) => nodesReachedThrough(ctx, to)).map((node) => partFor(`node ${node}`, 1));
}

/** Returns the maximum cost of one step. Queries to MySQL or Redis are not counted. */
function maxPartsOfStep(test: SpecTest, step: SpecStep, index: number): readonly CostPart[] {
  const { ctx, spec, identity, origin } = test;
  if (isStoreAction(step.action)) return [];
  const targets = stepTargets(ctx, step, origin);
  const isPaid = step.effect === 'spends';
  const attempts = spec.passes?.attempts ?? 1;
  const routeNames = isPaid ? MAX_ROUTE_NAMES : 1;
  const partFor = (targetCount: number): Cost => {
    const requestCount = targetCount * maxPolls(step) * attempts * routeNames;
    // A step that runs as a dashboard account must log in on each target.
    const logins = dashboardAccountOf(ctx, step.as ?? identity) === undefined ? 0 : targetCount;
    return { requests: requestCount + logins, completions: isPaid ? requestCount : 0 };
  };
  // `sameOnAllNodes` sends the step to every node. A plain spec has one step that is the same everywhere, so its tests share those requests.
  const sharedAs = isSingleStepReadSpec(spec) ? JSON.stringify(['comparison', spec.name, identity, index]) : undefined;
  return [
    partFor(targets.length),
    ...(comparesNodes(step) ? [{ ...partFor(probedNodes(ctx.cluster).length), sharedAs }] : []),
    ...(isPaid ? preparationParts(test, step, targets) : []),
  ];
}

/** Returns the maximum cost of a test. */
export function maxCostParts(test: SpecTest): readonly CostPart[] {
  // After each attempt of a test that changes the cluster, the affected nodes reload their configuration. That needs 1 login on each node.
  const reloadedNodes = planReloadAfter(test)?.nodes.length ?? 0;
  const attempts = test.spec.passes?.attempts ?? 1;
  const reloadsAndLogins = reloadedNodes * (attempts + 1);
  return [...allStepsOf(test.spec).flatMap((step, index) => maxPartsOfStep(test, step, index)), costOfReads(reloadsAndLogins)];
}

function usualPartsOfStep(test: SpecTest, step: SpecStep): readonly CostPart[] {
  const { ctx, spec, origin } = test;
  if (isStoreAction(step.action)) return [];
  const targets = stepTargets(ctx, step, origin);
  const otherNodesCompared = comparesNodes(step) && !isSingleStepReadSpec(spec) ? probedNodes(ctx.cluster).length - 1 : 0;
  const requestCount = (targets.length + otherNodesCompared) * (spec.passes?.attempts ?? 1);
  if (step.effect !== 'spends') return [costOfReads(requestCount)];
  const mayReachSeveralProviders = maxControls(test, step) === MAX_MEMBERS;
  const nodes = mayReachSeveralProviders ? targets.flatMap((to) => nodesReachedThrough(ctx, to)) : [];
  return [costOfChats(requestCount), ...nodes.flatMap((node) => usualControlChatsCost(ctx, node))];
}

/** Returns what a test sends if every step passes at once. */
export const usualCostParts = (test: SpecTest): readonly CostPart[] => [
  ...allStepsOf(test.spec).flatMap((step) => usualPartsOfStep(test, step)),
  costOfReads(planReloadAfter(test)?.nodes.length ?? 0),
];
