import { uniq } from 'es-toolkit';
import type { Route } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { routeIdFor, routesOf, specRouteTo } from '../../engine/declared-routes.js';
import { modelName } from '../../engine/probes/chat.js';
import type { RunView } from '../../judge/run-view.js';
import { isJsonObject } from '../../model/json-value.js';
import type { Action, Assertion, Spec, SpecStep } from '../../model/spec.js';
import { matchesStatus } from '../../model/status-pattern.js';

/** A spec that does nothing but call one route. A route is what an application names as its model, such as `rotation/quick`. */
export interface SpecWithRoute {
  readonly spec: Spec;
  readonly route: Route;
  readonly model: ModelRef;
}

/** False for an expectation that asks for an error, such as `status: 403` or `refused: true`. */
const allowsSuccess = (assertion: Assertion): boolean =>
  assertion.kind === 'status' ? matchesStatus(200, assertion.accepted) : assertion.kind !== 'refused';

/** Returns the model if the step is a chat. A spec can write one with `chat:`, or as a plain `request:` with a JSON body. */
export function modelOfAction(action: Action): string | undefined {
  if (action.kind === 'chat') return action.model;
  if (action.kind !== 'request' || action.body?.kind !== 'json') return undefined;
  if (!action.path.endsWith('/chat/completions')) return undefined;
  const json = action.body.value;
  const model = isJsonObject(json) ? json['model'] : undefined;
  return typeof model === 'string' ? model : undefined;
}

/** True if the step should succeed, and uses the node and the identity of its test. Only then does its failure count against those. */
function isOrdinaryStep(step: SpecStep): boolean {
  const keepsNodeAndIdentity = step.on === 'same' && step.as === undefined;
  return keepsNodeAndIdentity && step.expect.every(allowsSuccess);
}

/** Returns the name of the model, if all steps are ordinary chats with that one model. */
function onlyModelOf({ steps }: Spec): string | undefined {
  if (!steps.every(isOrdinaryStep)) return undefined;
  const [name, ...others] = uniq(steps.map(({ action }) => modelOfAction(action)));
  if (name === undefined || others.length > 0) return undefined;
  // A name with a variable, such as `{{username}}`, may stand for several models.
  return name.includes('{{') ? undefined : name;
}

/** Returns the entry under `routes` in the cluster file that has this model, however it is spelt, and expects it to work. */
function declaredRouteTo({ ctx }: RunView, model: ModelRef): Route | undefined {
  const workingRoutes = ctx.cluster.routes.filter(({ expect }) => expect.status === 200);
  return workingRoutes.find((route) => {
    const declared = ctx.contract.parseModel(route.model);
    return declared !== undefined && modelName(declared) === modelName(model);
  });
}

/**
 * Decides whether a spec only calls one route, and returns that route. If the cluster file does not declare the route, one is made up.
 *
 * @example Two chats to `rotation:quick` give the route with that model. A login that is followed by a chat gives undefined.
 */
export function routeOfSpec(view: RunView, spec: Spec): SpecWithRoute | undefined {
  // A failed call of a route fails the run, which a spec with `severity: warning` must not do.
  if (spec.severity !== 'error') return undefined;
  const { ctx } = view;
  const name = onlyModelOf(spec);
  if (name === undefined) return undefined;
  const model = ctx.contract.parseModel(name);
  if (model === undefined) return undefined;
  const declared = declaredRouteTo(view, model);
  if (declared !== undefined) return { spec, model, route: declared };
  // If built-in checks also call this model because a spec names it, their route's id is reused. Otherwise an id is made from the model.
  const id = specRouteTo(ctx, model)?.id ?? routeIdFor(model, routesOf(ctx));
  return { spec, model, route: { id, model: name, identities: spec.identities, expect: { status: 200 } } };
}
