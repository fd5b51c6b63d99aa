import { sumBy } from 'es-toolkit';
import { MAX_MEMBERS, readCountBeforeChat, usualControlChatsCost } from '../engine/chat/chat-cases.js';
import { destinationOf } from '../engine/chat/route-chat.js';
import type { CheckContext, Cost, CostPart } from '../engine/check.js';
import { chatsFor, costOfReads } from '../engine/cost-parts.js';
import { nodesReachedThrough, probedNodes } from '../engine/nodes.js';
import { providerRoutingKind } from '../engine/probes/chat.js';
import { LOGIN_SAFETY_READS } from '../engine/safe-login.js';
import type { Destination } from '../model/probe-request.js';
import type { Spec, SpecStep } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';
import { expectedRejectionOf } from './judge-rejection.js';
import { maxCostOfKeyGuard } from './key-fetching.js';
import { allStepsOf } from './permissions.js';
import { maxPolls } from './poll.js';
import { dashboardAccountOf } from './send/login.js';
import { planReloadAfter } from './send/reload.js';
import { isStoreAction } from './send/store-request.js';
import type { SpecTest } from './step-call.js';
import { stepTargets } from './targets.js';
import { isSingleStepReadSpec } from './test-run.js';
import { maxCostOfTokenGuard } from './token-forwarding.js';

/** A chat may be sent twice, under 2 route names: as a global route, and as the user's own route. */
const MAX_ROUTE_NAMES = 2;

function mayReachSeveralProviders({ ctx }: SpecTest, { action }: SpecStep): boolean {
  const model = action.kind === 'chat' ? ctx.contract.parseModel(action.model) : undefined;
  return model === undefined || providerRoutingKind(model) !== 'direct';
}

/**
 * A route that chooses among providers needs a control chat for each provider, up to `MAX_MEMBERS`. A route with a single provider needs a
 * control chat only before a stream.
 */
function maxControlChats(test: SpecTest, step: SpecStep): number {
  if (mayReachSeveralProviders(test, step)) return MAX_MEMBERS;
  return step.action.kind === 'chat' && step.action.fields['stream'] === true ? 1 : 0;
}

const comparesNodes = ({ expect }: SpecStep): boolean => expect.some(({ kind }) => kind === 'sameOnAllNodes');

/**
 * Returns a key for the step's route. All specs that call the route as the same identity share the cost of preparing it.
 * Returns undefined if the model contains a `{{variable}}`, which may change the route.
 */
function routeKey({ identity }: SpecTest, { action, as }: SpecStep): string | undefined {
  if (action.kind !== 'chat' || action.model.includes('{')) return undefined;
  return JSON.stringify([as ?? identity, action.model, action.fields['stream'] === true]);
}

/** Preparing a node means listing its routes and sending control chats. */
function preparationCost(test: SpecTest, step: SpecStep, targets: readonly Destination[]): readonly CostPart[] {
  const { ctx } = test;
  const controlChats = maxControlChats(test, step);
  const route = routeKey(test, step);
  const costOnNodes = (scope: string, nodeCount: number): CostPart => ({
    requests: nodeCount * (controlChats + readCountBeforeChat(ctx)),
    completions: nodeCount * controlChats,
    sharedAs: route && `route ${route} on ${scope}`,
  });
  if (comparesNodes(step)) return [costOnNodes('all nodes', probedNodes(ctx.cluster).length)];
  return targets.flatMap((to) => nodesReachedThrough(ctx, to)).map((node) => costOnNodes(`node ${node}`, 1));
}

/** For one chat, a node tries at most this many members in vain. */
const MAX_FAILED_MEMBERS = 4;
/** Each of those members needs a reset after every second chat, because its third failure would start a cooldown. */
const RESETS_PER_CHAT = MAX_FAILED_MEMBERS / 2;

/** Queries to MySQL or Redis are not counted. */
function maxCostOfStep(test: SpecTest, step: SpecStep, index: number): readonly CostPart[] {
  const { ctx, spec, identity, origin } = test;
  if (isStoreAction(step.action)) return [];
  const targets = stepTargets(ctx, step, origin);
  const isPaid = step.effect === 'spends';
  const attempts = spec.passes?.attempts ?? 1;
  const routeNameCount = isPaid ? MAX_ROUTE_NAMES : 1;
  const costOnTargets = (targetCount: number): Cost => {
    const requestCount = targetCount * maxPolls(step) * attempts * routeNameCount;
    // A step that runs as a dashboard account must log in on each target.
    const logins = dashboardAccountOf(ctx, step.as ?? identity) === undefined ? 0 : targetCount;
    return { requests: requestCount + logins, completions: isPaid ? requestCount : 0 };
  };
  // `sameOnAllNodes` sends the step to every node. If the spec is a single read-only step, all its tests share those requests.
  const sharedAs = isSingleStepReadSpec(spec) ? JSON.stringify(['comparison', spec.name, identity, index]) : undefined;
  const mayFailOver = isPaid && mayReachSeveralProviders(test, step);
  const reachedNodes = comparesNodes(step) ? probedNodes(ctx.cluster) : targets.flatMap((to) => nodesReachedThrough(ctx, to));
  const resets = mayFailOver ? reachedNodes.length * maxPolls(step) * attempts * RESETS_PER_CHAT : 0;
  return [
    costOnTargets(targets.length),
    { requests: resets, completions: resets },
    ...(comparesNodes(step) ? [{ ...costOnTargets(probedNodes(ctx.cluster).length), sharedAs }] : []),
    // The nodes are asked whether a rejected route exists.
    ...(isPaid && expectedRejectionOf(step) ? [{ ...costOfReads(probedNodes(ctx.cluster).length), sharedAs: 'listed routes' }] : []),
    ...(isPaid ? preparationCost(test, step, targets) : []),
  ];
}

export function maxCostParts(test: SpecTest): readonly CostPart[] {
  // After each attempt of a test that changes the cluster, the affected nodes reload their configuration. Each node also needs 1 login in total.
  const reloadedNodes = planReloadAfter(test)?.nodes.length ?? 0;
  const attempts = test.spec.passes?.attempts ?? 1;
  const reloadsAndLogins = reloadedNodes * (attempts + 1);
  const steps = allStepsOf(test.spec);
  const accounts = [...steps.map((step) => dashboardAccountOf(test.ctx, step.as ?? test.identity)), planReloadAfter(test)?.account];
  return [
    ...steps.flatMap((step, index) => maxCostOfStep(test, step, index)),
    costOfReads(reloadsAndLogins),
    ...maxCostOfTokenGuard(test),
    ...maxCostOfKeyGuard(test),
    ...accounts.flatMap((account) => (account === undefined ? [] : costOfReads(LOGIN_SAFETY_READS, `safe login of ${account.id}`))),
  ];
}

/** Returns the most requests that a repeat of this test sends. Its routes are prepared by then, and its accounts logged in. */
export function maxOwnRequests(ctx: CheckContext, spec: Spec, test: TestCase): number {
  const ofStep = (step: SpecStep): number => {
    const targetCount = comparesNodes(step) ? probedNodes(ctx.cluster).length : stepTargets(ctx, step, destinationOf(test)).length;
    return targetCount * maxPolls(step) * (step.effect === 'spends' ? MAX_ROUTE_NAMES : 1);
  };
  return sumBy(allStepsOf(spec), ofStep) * (spec.passes?.attempts ?? 1);
}

function usualCostOfStep(test: SpecTest, step: SpecStep): readonly CostPart[] {
  const { ctx, spec, origin } = test;
  if (isStoreAction(step.action)) return [];
  const targets = stepTargets(ctx, step, origin);
  const otherNodesCompared = comparesNodes(step) && !isSingleStepReadSpec(spec) ? probedNodes(ctx.cluster).length - 1 : 0;
  const requestCount = (targets.length + otherNodesCompared) * (spec.passes?.attempts ?? 1);
  if (step.effect !== 'spends') return [costOfReads(requestCount)];
  const nodes = mayReachSeveralProviders(test, step) ? targets.flatMap((to) => nodesReachedThrough(ctx, to)) : [];
  return [chatsFor('the specs', requestCount), ...nodes.flatMap((node) => usualControlChatsCost(ctx, node))];
}

/** Returns the cost of a test whose steps all pass at the first try. */
export const usualCostParts = (test: SpecTest): readonly CostPart[] => [
  ...allStepsOf(test.spec).flatMap((step) => usualCostOfStep(test, step)),
  costOfReads(planReloadAfter(test)?.nodes.length ?? 0),
];
