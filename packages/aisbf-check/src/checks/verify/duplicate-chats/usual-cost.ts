import { usualRouteChatCost } from '../../../engine/chat/chat-cases.js';
import type { Estimate } from '../../../engine/check.js';
import { probedNodes } from '../../../engine/nodes.js';
import { routeChatCost } from '../../cost-estimates.js';
import { needsSpecRoute } from '../../spec-route-cases.js';

/** The chat through the balancer is first sent to each node. `route-matrix` pays for all of them, except on a spec's route. */
export const duplicateChatsCost: Estimate = (test, ctx) => {
  if (!needsSpecRoute(ctx, test)) return routeChatCost(test, ctx);
  const calls = [test, ...probedNodes(ctx.cluster).map(({ id }) => ({ ...test, node: id }))];
  return calls.map((call) => ({ ...usualRouteChatCost(call), purpose: 'a chat through the balancer is executed once' }));
};
