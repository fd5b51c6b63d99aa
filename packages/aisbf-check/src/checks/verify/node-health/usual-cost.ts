import type { Estimate } from '../../../engine/check.js';
import { costOfReads } from '../../../engine/cost-parts.js';
import { isEffectAllowed, userIdentities } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import { connectionCost, tokenProbeCost } from '../../cost-estimates.js';
import { deliveryRequests } from '../../watch/delivery.js';
import { WORKER_CONNECTIONS } from '../../watch/node-health/steady.js';
import { watchRequests } from '../../watch/node-health/watch.js';

/** The check watches the nodes until `observeMs` is over. The other probes come first, and leave about this share of the time. */
const WATCHED_SHARE = 2 / 3;

export const nodeHealthCost: Estimate = ({ node = '', part }, ctx) => {
  if (part === undefined) return [tokenProbeCost(node, ctx)];
  if (part === 'connections') return [connectionCost(node, ctx)];
  const isWatched = isEffectAllowed(ctx, 'spends') && ctx.cluster.limits.observeMs > 0;
  return [
    costOfReads(userIdentities(ctx.cluster).length > 0 ? WORKER_CONNECTIONS : 0),
    costOfReads(deliveryRequests(ctx, toNode(node)).length),
    costOfReads(isWatched ? Math.round(watchRequests(ctx, node).length * WATCHED_SHARE) : 0),
  ];
};
