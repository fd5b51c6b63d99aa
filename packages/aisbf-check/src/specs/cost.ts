import type { Cost, CostPart } from '../checks/core/check.js';
import { chats, reads } from '../checks/core/cost-parts.js';
import { nodesBehind, probedNodes } from '../checks/core/nodes.js';
import { harmKind } from '../checks/probes/chat.js';
import { MAX_MEMBERS, readsBeforeChat, usualControls } from '../checks/scenarios/chat-cases.js';
import type { Destination } from '../model/probe-request.js';
import type { SpecStep } from '../model/spec.js';
import { allStepsOf } from './permissions.js';
import { maxPolls } from './poll.js';
import { accountOf } from './send/login.js';
import { reloadAfter } from './send/reload.js';
import { isStoreAction } from './send/store-request.js';
import type { SpecTest } from './step-call.js';
import { stepTargets } from './targets.js';
import { isPlain } from './test-run.js';

/*
 * Estimates how many requests and completions the test of a spec sends, for dry runs and budgets.
 * A control is a direct chat with one provider, which the runner requires before a rotation, an autoselect or a stream.
 */

/** A user's route is tried as a global one and as the user's own. */
const MAX_ROUTE_NAMES = 2;

/** Returns the maximum number of controls that one node receives before this step. */
function maxControls({ ctx }: SpecTest, { action }: SpecStep): number {
  const model = action.kind === 'chat' ? ctx.contract.parseModel(action.model) : undefined;
  if (action.kind !== 'chat' || model === undefined || harmKind(model) !== 'direct') return MAX_MEMBERS;
  return action.fields['stream'] === true ? 1 : 0;
}

const comparesNodes = ({ expect }: SpecStep): boolean => expect.some(({ kind }) => kind === 'sameOnAllNodes');

/**
 * Returns a key for the route, because all specs that call it as the same identity share its listings and controls.
 * Returns undefined if a variable may change the route.
 */
function routeName({ identity }: SpecTest, { action, as }: SpecStep): string | undefined {
  if (action.kind !== 'chat' || action.model.includes('{')) return undefined;
  return JSON.stringify([as ?? identity, action.model, action.fields['stream'] === true]);
}

/** Returns the cost of the listings and controls that the nodes behind a step's targets receive before its chat. */
function preparationParts(test: SpecTest, step: SpecStep, targets: readonly Destination[]): readonly CostPart[] {
  const { ctx } = test;
  const controls = maxControls(test, step);
  const route = routeName(test, step);
  const partFor = (scope: string, nodes: number): CostPart => ({
    requests: nodes * (controls + readsBeforeChat(ctx)),
    completions: nodes * controls,
    sharedAs: route && `route ${route} on ${scope}`,
  });
  if (comparesNodes(step)) return [partFor('all nodes', probedNodes(ctx.cluster).length)];
  return targets.flatMap((to) => nodesBehind(ctx, to)).map((node) => partFor(`node ${node}`, 1));
}

function maxPartsOfStep(test: SpecTest, step: SpecStep, index: number): readonly CostPart[] {
  const { ctx, spec, identity, origin } = test;
  if (isStoreAction(step.action)) return [];
  const targets = stepTargets(ctx, step, origin);
  const spends = step.effect === 'spends';
  const partFor = (targetCount: number): Cost => {
    const requestCount = targetCount * maxPolls(step) * (spec.passes?.attempts ?? 1) * (spends ? MAX_ROUTE_NAMES : 1);
    const logins = accountOf(ctx, step.as ?? identity) === undefined ? 0 : targetCount;
    return { requests: requestCount + logins, completions: spends ? requestCount : 0 };
  };
  // All tests of a plain spec (one step that is the same on every node) share one comparison.
  const sharedAs = isPlain(spec) ? JSON.stringify(['comparison', spec.name, identity, index]) : undefined;
  return [
    partFor(targets.length),
    ...(comparesNodes(step) ? [{ ...partFor(probedNodes(ctx.cluster).length), sharedAs }] : []),
    ...(spends ? preparationParts(test, step, targets) : []),
  ];
}

/** Returns the maximum cost of a test. */
export function maxCostParts(test: SpecTest): readonly CostPart[] {
  const reloadsAndLogins = (reloadAfter(test)?.nodes.length ?? 0) * ((test.spec.passes?.attempts ?? 1) + 1);
  return [...allStepsOf(test.spec).flatMap((step, index) => maxPartsOfStep(test, step, index)), reads(reloadsAndLogins)];
}

function usualPartsOfStep(test: SpecTest, step: SpecStep): readonly CostPart[] {
  const { ctx, spec, origin } = test;
  if (isStoreAction(step.action)) return [];
  const targets = stepTargets(ctx, step, origin);
  const compared = comparesNodes(step) && !isPlain(spec) ? probedNodes(ctx.cluster).length - 1 : 0;
  const requestCount = (targets.length + compared) * (spec.passes?.attempts ?? 1);
  if (step.effect !== 'spends') return [reads(requestCount)];
  const nodes = maxControls(test, step) === MAX_MEMBERS ? targets.flatMap((to) => nodesBehind(ctx, to)) : [];
  return [chats(requestCount), ...nodes.flatMap((node) => usualControls(ctx, node))];
}

/** Returns what a test sends if every step passes at once. */
export const usualCostParts = (test: SpecTest): readonly CostPart[] => [
  ...allStepsOf(test.spec).flatMap((step) => usualPartsOfStep(test, step)),
  reads(reloadAfter(test)?.nodes.length ?? 0),
];
