import { groupBy, uniq } from 'es-toolkit';
import type { Cluster, Identity, Route } from '../cluster-file/cluster.js';
import { chatTimeouts } from '../cluster-file/timeouts.js';
import type { ModelRef } from '../contracts/contract.js';
import { modelName, parseModel } from '../contracts/model-grammar.js';
import { memoizePerObject } from '../model/once.js';
import type { SpecTargets, StepTargets } from '../model/spec.js';
import type { CheckContext } from './check.js';
import { identityOf, probedNodes, routesExpectedToSucceed } from './nodes.js';
import { type SpecCall, specCalls } from './spec-calls.js';

const reachesEveryNode = (cluster: Cluster, on: SpecTargets | StepTargets): boolean =>
  typeof on === 'string' || on.includes('balancer') || on.includes('nodes') || probedNodes(cluster).every(({ id }) => on.includes(id));

/** Checks call a route on any node and at any time. So it must not be one that only some nodes have, or that the spec creates itself. */
const declaresRoute = (cluster: Cluster, { spec, step, isChat, identities }: SpecCall): boolean =>
  isChat &&
  identities.some((id) => identityOf(cluster, id) !== undefined) &&
  reachesEveryNode(cluster, step.on === 'same' ? spec.on : step.on) &&
  spec.steps.every(({ effect }) => effect !== 'mutates');

/** Findings and waivers name a spec's route by the id of its rotation or autoselect, unless another route has that id. */
export const routeIdFor = (model: ModelRef, others: readonly Route[]): string =>
  model.kind === 'provider' || others.some(({ id }) => id === model.id) ? modelName(model) : model.id;

function routeOf(cluster: Cluster, id: string, model: string, calls: readonly SpecCall[]): Route {
  const timeoutMs = Math.max(...calls.map(({ step }) => step.timeoutMs ?? 0));
  const forcesStream = calls.some(({ step: { action }, isStream }) => !isStream && action.kind === 'chat' && action.forceStream);
  const isSlow = timeoutMs > chatTimeouts(cluster.limits, []).headersTimeoutMs.ms;
  return {
    id,
    model,
    identities: uniq(calls.flatMap(({ identities }) => identities)).filter((identity) => identityOf(cluster, identity) !== undefined),
    listsIdentities: true,
    expect: { status: 200, ...(calls.every(({ isStream }) => isStream) && { streaming: true }) },
    ...(isSlow && { timeoutMs }),
    ...(forcesStream && { forceStream: true }),
    isFromSpecs: true,
  };
}

/** Returns a route for each model that only these calls declare. It holds nothing of their requests but the model. */
export function routesOfCalls(cluster: Cluster, allCalls: readonly SpecCall[], known: readonly Route[] = []): readonly Route[] {
  const listedModels = [...routesExpectedToSucceed(cluster), ...known].flatMap(({ model }) => parseModel(model) ?? []);
  const listedNames = new Set(listedModels.map((model) => modelName(model)));
  const calls = allCalls.filter((call) => declaresRoute(cluster, call) && !listedNames.has(modelName(call.model)));
  const routes: Route[] = [];
  for (const [name, sameModel] of Object.entries(groupBy(calls, ({ model }) => modelName(model)))) {
    const [first] = sameModel;
    const others = [...cluster.routes, ...known, ...routes];
    if (first !== undefined) routes.push(routeOf(cluster, routeIdFor(first.model, others), name, sameModel));
  }
  return routes;
}

/** Returns the routes that only specs declare. */
export const specRoutesOf = memoizePerObject((cluster: Cluster): readonly Route[] => routesOfCalls(cluster, specCalls(cluster)));

/**
 * Returns every route that a cluster file declares: those under `routes`, and then those that a spec's chat calls with success.
 * Only the former are tests of their own, because the specs already call the latter.
 */
export const routesOf = memoizePerObject(
  ({ cluster, specRoutes = specRoutesOf(cluster) }: Pick<CheckContext, 'cluster' | 'specRoutes'>): readonly Route[] => [
    ...cluster.routes,
    ...specRoutes,
  ],
);

/** Returns the routes that a check may send a chat to. Some models only stream, so a route whose specs all stream is the last resort. */
export function callableRoutes(ctx: CheckContext): readonly Route[] {
  const routes = routesOf(ctx).filter(({ expect }) => expect.status === 200);
  const others = routes.filter(({ isFromSpecs, expect }) => !(isFromSpecs && expect.streaming));
  return others.length > 0 ? others : routes;
}

/** Returns the identity with the role that a user needs for global models, unless the cluster file declares another. */
export const withAssumedRole = (identity: Identity): Identity =>
  identity.kind === 'user' ? { ...identity, role: identity.role ?? 'admin' } : identity;

/** A spec states that its identity can call the route, so the cluster file need not declare the role that this takes. */
export function callerOf(cluster: Cluster, { isFromSpecs }: Route, id: string): Identity | undefined {
  const identity = identityOf(cluster, id);
  return isFromSpecs && identity !== undefined ? withAssumedRole(identity) : identity;
}

/** Returns the route of a model that only specs call. */
export const specRouteTo = (ctx: CheckContext, model: ModelRef): Route | undefined => specRoutesByModel(ctx).get(modelName(model));

const specRoutesByModel = memoizePerObject(
  (ctx: CheckContext) => new Map(routesOf(ctx).flatMap((route) => (route.isFromSpecs ? [[route.model, route] as const] : []))),
);

/** The chat of a route under `routes` is sent anyway, so a spec's route is used only if no such route will do. */
export function cheapestOf<T extends { readonly route: Route }>(candidates: readonly T[]): readonly T[] {
  const listed = candidates.filter(({ route }) => route.isFromSpecs !== true);
  return listed.length > 0 ? listed : candidates;
}
