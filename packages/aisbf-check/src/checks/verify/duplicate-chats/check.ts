import { chatCost } from '../../../engine/chat/chat-cases.js';
import { judgeRouteChat, routeAndChatOf } from '../../../engine/chat/route-chat.js';
import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import type { Judging } from '../../../engine/judging.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { needMissing, notApplicable, pass, spendsNotAllowed, unknown } from '../../../engine/results.js';
import type { TestCase } from '../../../model/test-case.js';
import type { TestResult } from '../../../model/test-result.js';
import { ifSpending } from '../../cost-estimates.js';
import { responseKeys } from './cached-response.js';
import {
  CONFIRMATION_ROUNDS,
  confirmRepeats,
  couldCacheHideRetry,
  retryHiddenByCacheResult,
  sendAnotherCountedChat,
} from './confirm-repeats.js';
import { cachedForMs, extraRowWaitMs, newUsageRows, rowCountingBracket, withRowsCounted } from './count-rows.js';
import type { DuplicateChatsKind } from './kind.js';
import { casesWithOneUsageRow } from './subjects.js';
import { duplicateChatsCost } from './usual-cost.js';

const CHECK = 'duplicate-chats';
type Result = TestResult<DuplicateChatsKind>;
/** The maximum number of requests that count rows and send a second chat, before any confirmation round. */
const MAX_EXTRA_REQUESTS = 10;
const MAX_REQUESTS_PER_ROUND = 8;

/** More than 1 row suggests a retry, which is then confirmed. */
function* judgeRoute(ctx: CheckContext, test: TestCase): Judging<Result> {
  const routeAndChat = routeAndChatOf(ctx, test);
  if (routeAndChat === undefined) return needMissing('a route', 'there is no such route');
  const keyOf = yield* responseKeys(ctx, routeAndChat.chat);
  const { result, sent } = yield* withRowsCounted(routeAndChat.chat, keyOf(), judgeRouteChat(ctx, test));
  if (sent === undefined) return result;
  const { question } = sent;
  const ms = Math.round(sent.observation.durationMs);
  // `withRowsCounted` has already sent this request. Building it again only looks up its outcome, and sends nothing.
  const countingRequest = rowCountingBracket(routeAndChat.chat, question, extraRowWaitMs(ms));
  const evidence = [question.key, countingRequest.key];
  if (result.status !== 'pass')
    return unknown('inconclusive', `the chat did not complete: ${result.reason}`, evidence, { because: 'no-completion' });
  const rows = yield* newUsageRows(countingRequest);
  if (rows === undefined) return unknown('store-unreachable', 'the usage rows could not be counted', evidence);
  const firstChat = { ...routeAndChat.chat, keyOf, ms, evidence };
  if (rows >= 2) return yield* confirmRepeats(ctx, firstChat, [rows]);
  const data = { rows: [rows], ms };
  if (rows === 0)
    return notApplicable('inconclusive', 'the chat left no usage row, so nothing can be counted', evidence, {
      ...data,
      because: 'no-usage-row',
    });
  const cachedMs = yield* cachedForMs(countingRequest, sent.observation);
  if (couldCacheHideRetry(cachedMs)) {
    // The response was cached long before it reached the client, so a retry would have left no row. A second chat shows whether that was chance.
    const secondChat = yield* sendAnotherCountedChat(ctx, firstChat, 'late');
    if (secondChat.rows >= 2) return yield* confirmRepeats(ctx, firstChat, [rows, secondChat.rows]);
    if (couldCacheHideRetry(secondChat.cachedMs)) return retryHiddenByCacheResult(firstChat, [rows, secondChat.rows], secondChat);
  }
  return pass(`one chat of ${ms} ms left one usage row; not covered: a balancer that repeats slower ones`, evidence, data);
}

/**
 * Detects a balancer that retries chats, so that they are executed twice. Each execution leaves one usage row in MySQL, so the check counts
 * the rows before and after a chat through the balancer.
 */
export const duplicateChats: Check<DuplicateChatsKind> = defineCheck({
  id: CHECK,
  title: 'every chat through the balancer is executed once',
  layer: 'balancer',
  severity: 'error',
  version: 1,
  usualCost: ifSpending(duplicateChatsCost),
  notApplicable(ctx) {
    if (ctx.cluster.entry === undefined) return missingSettingReason('entry');
    if (ctx.cluster.mysql === undefined) return missingSettingReason('mysql');
    if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
    return casesWithOneUsageRow(ctx, CHECK).length === 0 ? missingSettingReason('directRoute') : undefined;
  },
  needs: () => [['spends']],
  cells: (ctx) => casesWithOneUsageRow(ctx, CHECK),
  worstCase(test, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return { requests: 0, completions: 0 };
    const { requests, completions } = chatCost(ctx, test);
    return {
      requests: requests + MAX_EXTRA_REQUESTS + MAX_REQUESTS_PER_ROUND * CONFIRMATION_ROUNDS,
      // A second chat may follow, and each round sends one chat directly and one through the balancer.
      completions: completions + 1 + 2 * CONFIRMATION_ROUNDS,
    };
  },
  *judge(test, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return spendsNotAllowed('counting executions requires a chat and its usage rows');
    return yield* judgeRoute(ctx, test);
  },
});
