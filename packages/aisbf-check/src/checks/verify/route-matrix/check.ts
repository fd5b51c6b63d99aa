import { chatCases, chatCost, splitOffSharedReadCost } from '../../../engine/chat/chat-cases.js';
import type { ChatKind } from '../../../engine/chat/chat-result.js';
import { judgeRouteChat } from '../../../engine/chat/route-chat.js';
import { type Check, defineCheck } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { spendsNotAllowed } from '../../../engine/results.js';

const CHECK = 'route-matrix';

/** Sends a chat over every declared route, as each of its identities, to every node and through the balancer. */
export const routeMatrix: Check<ChatKind> = defineCheck({
  id: CHECK,
  title: 'every declared route responds, on every node and through the balancer',
  layer: 'route',
  severity: 'error',
  version: 3,
  notApplicable(ctx) {
    if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
    return ctx.cluster.routes.length === 0 ? missingSettingReason('routes') : undefined;
  },
  needs: () => [['spends']], // Chats need the permission to spend tokens.
  // There is one test case for each combination of route, identity and destination.
  cells: (ctx) => chatCases(ctx, CHECK, ctx.cluster.routes),
  // Each test case is a single chat, so a small budget may skip some of them.
  isChatOfEach: true,
  worstCase: (testCase, ctx) => chatCost(ctx, testCase),
  // All test cases read the same listings from the nodes. This splits off the cost of those reads, so that it is counted once.
  worstCaseParts: (testCase, ctx) => splitOffSharedReadCost(chatCost(ctx, testCase), testCase, ctx),
  *judge(testCase, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return spendsNotAllowed('testing a route takes a completion');
    const { verdict: result } = yield* judgeRouteChat(ctx, testCase);
    return result;
  },
});
