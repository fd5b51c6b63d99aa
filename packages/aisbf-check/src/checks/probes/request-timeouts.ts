import { isPlainObject, memoize } from 'es-toolkit';
import { chatTimeouts, plainTimeouts, specTimeouts, type Timeouts } from '../../cluster-file/timeouts.js';
import { oncePer } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { modelName, routesByModel } from './chat.js';

const timeoutsByModel = oncePer((ctx: CheckContext) => {
  const { cluster, contract } = ctx;
  // A chat for a model that no route names tests a member of a rotation, and any route may depend on that member.
  const ofAllRoutes = chatTimeouts(cluster.limits, cluster.routes);
  return memoize((wireName: string): Timeouts => {
    const model = contract.parseModel(wireName);
    const routes = model === undefined ? undefined : routesByModel(ctx)[modelName(model)];
    return routes === undefined ? ofAllRoutes : chatTimeouts(cluster.limits, routes);
  });
});

/** Returns the time-outs of a request. The runner applies them, and findings name them. */
export function timeoutsOf(ctx: CheckContext, { chat, body, step }: HttpRequest): Timeouts {
  if (step?.timeoutMs !== undefined) return specTimeouts(step.timeoutMs);
  if (step !== undefined && chat !== undefined) return chatTimeouts(ctx.cluster.limits, []);
  if (chat === undefined) return plainTimeouts(ctx.cluster.limits);
  return timeoutsByModel(ctx)(isPlainObject(body) ? String(body['model']) : '');
}
