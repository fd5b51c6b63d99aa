import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { noneDeclared } from '../core/declare.js';
import type { Judging } from '../core/judging.js';
import { allowed, probedNodes } from '../core/nodes.js';
import { needMissing, notApplicable, pass, spendsNotAllowed, unknown } from '../core/results.js';
import { chatCost } from '../scenarios/chat-cases.js';
import { routeChat, subjectOf } from '../scenarios/route-chat.js';
import { responseKeys } from './cached-response.js';
import { CONFIRMATION_ROUNDS, chatAgain, confirmRepeats, hidesRepeats, servedFromCache } from './confirm-repeats.js';
import { cachedForMs, countedChat, extraRowWaitMs, newUsageRows, withRowsCounted } from './count-rows.js';
import type { DuplicateChatsKind } from './kind.js';
import { countedCases } from './subjects.js';

const CHECK = 'duplicate-chats';
type Result = TestResult<DuplicateChatsKind>;

function* judgeRoute(ctx: CheckContext, testCase: TestCase): Judging<Result> {
  const subject = subjectOf(ctx, testCase);
  if (subject === undefined) return needMissing('a route', 'there is no such route');
  const keyOf = yield* responseKeys(ctx, subject.chat);
  const { verdict, sent } = yield* withRowsCounted(subject.chat, keyOf(), routeChat(ctx, testCase));
  if (sent === undefined) return verdict;
  const ms = Math.round(sent.observation.durationMs);
  // This rebuilds the probe that counted the rows around the chat. Its key does not depend on the wait, so nothing is sent again.
  const bracket = countedChat(subject.chat, sent.question, extraRowWaitMs(ms));
  const evidence = [sent.question.key, bracket.key];
  if (verdict.status !== 'pass')
    return unknown('inconclusive', `the chat did not complete: ${verdict.reason}`, evidence, { because: 'no-completion' });
  const rows = yield* newUsageRows(bracket);
  if (rows === undefined) return unknown('store-unreachable', 'the usage rows could not be counted', evidence);
  const first = { ...subject.chat, keyOf, ms, evidence };
  if (rows >= 2) return yield* confirmRepeats(ctx, first, [rows]);
  const data = { rows: [rows], ms };
  if (rows === 0)
    return notApplicable('inconclusive', 'the chat left no usage row, so nothing can be counted', evidence, {
      ...data,
      because: 'no-usage-row',
    });
  if (hidesRepeats(yield* cachedForMs(bracket, sent.observation))) {
    // The response cache may have hidden a retry, but one late response may be chance, so a second chat decides.
    const second = yield* chatAgain(ctx, first, 'late');
    if (second.rows >= 2) return yield* confirmRepeats(ctx, first, [rows, second.rows]);
    if (hidesRepeats(second.cachedMs)) return servedFromCache(first, [rows, second.rows], second);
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
  notApplicable(ctx) {
    if (ctx.cluster.entry === undefined) return noneDeclared('entry');
    if (ctx.cluster.mysql === undefined) return noneDeclared('mysql');
    if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
    return countedCases(ctx, CHECK).length === 0 ? noneDeclared('directRoute') : undefined;
  },
  needs: () => [['spends']],
  cells: (ctx) => countedCases(ctx, CHECK),
  worstCase(testCase, ctx) {
    if (!allowed(ctx, 'spends')) return { requests: 0, completions: 0 };
    const { requests, completions } = chatCost(ctx, testCase);
    return { requests: requests + 10 + 8 * CONFIRMATION_ROUNDS, completions: completions + 1 + 2 * CONFIRMATION_ROUNDS };
  },
  *judge(testCase, ctx) {
    if (!allowed(ctx, 'spends')) return spendsNotAllowed('executions are counted by the usage rows of a completion');
    return yield* judgeRoute(ctx, testCase);
  },
});
