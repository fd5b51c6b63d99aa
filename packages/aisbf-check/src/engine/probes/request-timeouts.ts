import { isPlainObject, memoize } from 'es-toolkit';
import { chatTimeouts, nonChatTimeouts, specTimeouts, type Timeouts } from '../../cluster-file/timeouts.js';
import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { routesOf, specRouteTo } from '../declared-routes.js';
import { modelName, routesByModel } from './chat.js';

const timeoutsByModel = memoizePerObject((ctx: CheckContext) => {
  const { cluster, contract } = ctx;
  // A model that no route names is being tested as a member of a rotation, and any route may depend on it.
  const timeoutsOfAllRoutes = chatTimeouts(cluster.limits, routesOf(ctx));
  return memoize((requestedModel: string): Timeouts => {
    const model = contract.parseModel(requestedModel);
    const routes = model === undefined ? undefined : routesByModel(ctx)[modelName(model)];
    const specRoute = model && specRouteTo(ctx, model);
    if (specRoute?.timeoutMs !== undefined) return specTimeouts(specRoute.timeoutMs);
    return routes === undefined ? timeoutsOfAllRoutes : chatTimeouts(cluster.limits, routes);
  });
});

/** Returns the time-outs of a request. The runner applies them, and reports quote them. */
export function timeoutsOf(ctx: CheckContext, { chat, body, step }: HttpRequest): Timeouts {
  // The step of a spec belongs to no declared route.
  if (step?.timeoutMs !== undefined) return specTimeouts(step.timeoutMs);
  if (step !== undefined && chat !== undefined) return chatTimeouts(ctx.cluster.limits, []);
  if (chat === undefined) return nonChatTimeouts(ctx.cluster.limits);
  const requestedModel = isPlainObject(body) ? String(body['model']) : '';
  return timeoutsByModel(ctx)(requestedModel);
}
