/** Each execution of a chat leaves one usage row in MySQL, but other clients with the same token add rows too. */

import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { sqlCountOf } from '../../../engine/outcomes.js';
import { chatRequest, directProvidersOf } from '../../../engine/probes/chat.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { fail, notApplicable } from '../../../engine/results.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { type CountedChat, usageCountRequest } from '../shared-database/usage-rows.js';
import type { ResponseKeyOf } from './cached-response.js';
import { cachedForMs, extraRowWaitMs, newUsageRows, rowCountingBracket } from './count-rows.js';
import type { DuplicateChatsKind } from './kind.js';

type Result = TestResult<DuplicateChatsKind>;

/** No balancer retries a request sooner than this. */
const MIN_RETRY_DELAY_MS = 200;

/** True if a retry could have been served from the cache. `cachedMs` is the time between caching the response and its arrival at the client. */
export const couldCacheHideRetry = (cachedMs: number): boolean => cachedMs >= MIN_RETRY_DELAY_MS;

/** To detect other clients, the check idles and watches for new rows. It idles this many times as long as it waits for the row of a retry. */
const IDLE_FACTOR = 10;
const MAX_IDLE_MS = 10_000;

/** Each round sends one chat directly and one through the balancer. Other clients are unlikely to add a row at the right moment in every round. */
export const CONFIRMATION_ROUNDS = 2;

/** The first counted chat, with everything needed to send more chats like it. */
export interface FirstCountedChat extends CountedChat {
  readonly keyOf: ResponseKeyOf;
  readonly ms: number;
  readonly evidence: readonly string[];
}

interface ChatTraces {
  /** The number of usage rows that the chat left. */
  readonly rows: number;
  /** The time between caching the response and its arrival at the client. */
  readonly cachedMs: number;
  readonly keys: readonly string[];
}

const NO_TRACES: ChatTraces = { rows: 0, cachedMs: 0, keys: [] };

const similarChatOptions = ({ identity, model }: FirstCountedChat, nth: string) => ({
  identity,
  model,
  providers: directProvidersOf(model, identity),
  nth,
});

function* sendAndCount(first: FirstCountedChat, chat: HttpRequest | undefined, cacheKey?: string): Judging<ChatTraces> {
  if (chat === undefined) return NO_TRACES;
  const countingRequest = rowCountingBracket(first, chat, extraRowWaitMs(first.ms), cacheKey);
  const rows = (yield* newUsageRows(countingRequest)) ?? 0;
  const chatObservation = yield* observe(chat);
  const cachedMs = yield* cachedForMs(countingRequest, chatObservation);
  return { rows, cachedMs, keys: [chat.key] };
}

export const sendAnotherCountedChat = (ctx: CheckContext, first: FirstCountedChat, nth: string): Judging<ChatTraces> =>
  sendAndCount(first, chatRequest(ctx, { to: { kind: 'balancer' }, ...similarChatOptions(first, nth) }), first.keyOf(nth));

function* countDirectAndBalanced(
  ctx: CheckContext,
  first: FirstCountedChat,
  nth: string,
): Judging<{ readonly direct: ChatTraces; readonly balanced: ChatTraces }> {
  const [node] = probedNodes(ctx.cluster);
  const direct = yield* sendAndCount(first, node && chatRequest(ctx, { to: toNode(node.id), ...similarChatOptions(first, nth) }));
  if (direct.rows !== 1) return { direct, balanced: NO_TRACES };
  return { direct, balanced: yield* sendAnotherCountedChat(ctx, first, nth) };
}

/** Returns the number of usage rows that other clients add while this tool sends no chat, or infinity if they cannot be counted. */
function* countRowsWhileIdle(ctx: CheckContext, counted: CountedChat, waitMs: number): Judging<number> {
  const before = sqlCountOf((yield* observe(usageCountRequest(counted, 'idle before'))).outcome);
  const path = ctx.contract.endpoints.root.path;
  // A generator cannot sleep, so a delayed `GET /` serves as the wait.
  yield* observe(getRequest(ctx, { to: { kind: 'balancer' }, bearer: asNobody, path, nth: 'idle', pauseMs: waitMs }));
  const after = sqlCountOf((yield* observe(usageCountRequest(counted, 'idle after'))).outcome);
  return before === undefined || after === undefined ? Number.POSITIVE_INFINITY : after - before;
}

export function retryHiddenByCacheResult(
  { ms, evidence }: FirstCountedChat,
  rows: readonly number[],
  { cachedMs, keys }: ChatTraces,
): Result {
  const reason = `a chat left one usage row, but its response was in the response cache for the last ${cachedMs} ms: a repeat in that time leaves none`;
  return notApplicable('inconclusive', reason, [...evidence, ...keys], { rows, ms, cachedMs, because: 'served-from-cache' });
}

/**
 * Confirms that the balancer causes the extra usage rows. A direct chat must leave only 1 row, and no row may appear while the check is idle.
 * @param earlierRows the number of rows that each earlier chat left
 */
export function* confirmRepeats(ctx: CheckContext, first: FirstCountedChat, earlierRows: readonly number[]): Judging<Result> {
  const rounds = [];
  for (let nth = 1; nth <= CONFIRMATION_ROUNDS; nth += 1) {
    const round = yield* countDirectAndBalanced(ctx, first, `counted again ${nth}`);
    rounds.push(round);
    if (round.balanced.rows < 2) break;
  }
  const rows = [...earlierRows, ...rounds.map(({ balanced }) => balanced.rows)];
  const lastBalancedChat = rounds.at(-1)?.balanced ?? NO_TRACES;
  if (lastBalancedChat.rows === 1 && couldCacheHideRetry(lastBalancedChat.cachedMs))
    return retryHiddenByCacheResult(first, rows, lastBalancedChat);
  const hasExtraRowsEachRound = rounds.every(({ balanced }) => balanced.rows >= 2);
  const idleMs = Math.min(MAX_IDLE_MS, IDLE_FACTOR * extraRowWaitMs(first.ms));
  let idleRows = 0;
  if (hasExtraRowsEachRound) idleRows = yield* countRowsWhileIdle(ctx, first, idleMs);
  const data = { rows, rowsDirect: rounds[0]?.direct.rows ?? 0, ms: first.ms, provider: first.model.id };
  const keys = [...first.evidence, ...rounds.flatMap(({ balanced, direct }) => [...balanced.keys, ...direct.keys])];
  if (hasExtraRowsEachRound && idleRows === 0) {
    const reason = `chats through the balancer left ${rows.join(', ')} usage rows each; the same chat sent directly left 1`;
    return fail('executed-twice', reason, keys, data);
  }
  const reason = `the usage rows rose by ${Math.max(...earlierRows)} for one chat, but not each time: other clients use the token of ${first.identity.id}`;
  return notApplicable('inconclusive', reason, keys, { ...data, because: 'others-used-the-token' });
}
