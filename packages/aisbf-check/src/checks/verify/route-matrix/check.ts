import { chatCases, chatCost, splitOffSharedReadCost } from '../../../engine/chat/chat-cases.js';
import type { ChatKind } from '../../../engine/chat/judge-chat.js';
import { repeatIfFailedOver } from '../../../engine/chat/repeat-failover.js';
import { judgeRouteCall, judgeRouteChat } from '../../../engine/chat/route-chat.js';
import { maxRouteMemberCost, withRouteMemberTests } from '../../../engine/chat/route-member-tests.js';
import { type Check, defineCheck } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { spendsNotAllowed } from '../../../engine/results.js';
import { ifSpending, routeTestCost } from '../../cost-estimates.js';
import { specChatFor, specThatCalls } from '../specs/route-call.js';

const CHECK = 'route-matrix';

export const routeMatrix: Check<ChatKind> = defineCheck({
  id: CHECK,
  title: 'every declared route responds at every declared address',
  layer: 'route',
  severity: 'error',
  version: 3,
  usualCost: ifSpending((test, ctx) => (specThatCalls(ctx, test) === undefined ? routeTestCost(test, ctx) : [])),
  notApplicable(ctx) {
    if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
    return ctx.cluster.routes.length === 0 ? missingSettingReason('routes') : undefined;
  },
  needs: () => [['spends']],
  cells: (ctx) => chatCases(ctx, CHECK, ctx.cluster.routes),
  isChatOfEach: true,
  worstCase: (test, ctx) => chatCost(ctx, test),
  // All test cases read the same listings from the nodes.
  worstCaseParts: (test, ctx) => [...splitOffSharedReadCost(chatCost(ctx, test), test, ctx), ...maxRouteMemberCost(ctx, test)],
  *judge(test, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return spendsNotAllowed('testing a route requires a chat');
    const specChat = yield* specChatFor(ctx, test);
    const { result, sent } = yield* specChat === undefined ? judgeRouteChat(ctx, test) : judgeRouteCall(ctx, test, specChat);
    const tested = yield* withRouteMemberTests(ctx, test, { result, chat: sent?.question }, (chatResult) => chatResult);
    if (sent !== undefined && specChat === undefined && tested.status !== 'fail') yield* repeatIfFailedOver(ctx, sent.question);
    return tested;
  },
});
