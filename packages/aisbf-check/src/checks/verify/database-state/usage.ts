import { uniqBy } from 'es-toolkit';
import { z } from 'zod';
import { type ExchangeWithResponse, hasResponse, httpExchanges } from '../../../contracts/exchange.js';
import { responseView } from '../../../contracts/http-response.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe, type Responses } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { sqlCountOf } from '../../../engine/outcomes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { fail } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { usageRowsAdded } from '../shared-database/usage-probe.js';
import { type CountedChat, chatForUsageCounting, isUsageCount, usageCountRequest } from '../shared-database/usage-rows.js';
import type { DatabaseStateKind } from './kind.js';
import { judgeLostUsage } from './lost-usage.js';

/** A single row may be lost with a dropped connection, so one chat proves nothing. */
const MIN_CHATS = 2;
/** How long to wait for rows that become visible late. */
const GRACE_MS = 3000;
/** A completion's `created` field and the Date header are rounded to whole seconds. */
const ROUNDING_MS = 1000;

export interface UsageBefore {
  /** The user and the provider (`model`) whose rows are counted. */
  readonly counted: CountedChat;
  readonly rows: number;
  /** When the count was finished, in milliseconds since the run began. */
  readonly atMs: number;
}

export function* countUsageBeforeChats(ctx: CheckContext): Judging<UsageBefore | undefined> {
  const counted = chatForUsageCounting(ctx);
  if (counted === undefined) return undefined;
  const { outcome, atMs, durationMs } = yield* observe({ ...usageCountRequest(counted, 'before all chats'), isOptional: true });
  const rows = sqlCountOf(outcome);
  return rows === undefined ? undefined : { counted, rows, atMs: atMs + durationMs };
}

const createdSchema = z.looseObject({ created: z.number() });

/** True if the provider really generated this completion. A cached completion is older than its request and leaves no usage row. */
function wasExecuted({ http, reading: { meaning }, tookMs }: ExchangeWithResponse): boolean {
  const createdSeconds = createdSchema.safeParse(responseView(http).json).data?.created ?? 0;
  const ageMs = Date.parse(http.headers['date'] ?? '') - 1000 * createdSeconds;
  return (meaning.totalTokens ?? 0) > 0 && ageMs <= tookMs + ROUNDING_MS;
}

/** Returns the minimum number of rows that these chats leave. Each prompt counts once, because a repeated prompt may be served from the cache. */
const minExpectedRows = (chats: readonly ExchangeWithResponse[]): number =>
  uniqBy(chats, ({ request }) => JSON.stringify(request.body)).filter((chat) =>
    chat.request.chat?.stream === true ? chat.reading.meaning.code === 'completed' : wasExecuted(chat),
  ).length;

/**
 * True if another check found no new row after a single chat. The total count can hide this loss, because other routes add rows for the
 * same provider.
 */
const hasChatWithoutRow = (responses: Responses): boolean =>
  [...responses.all()].some(
    ({ question, outcome }) =>
      question.kind === 'bracket' &&
      question.stimuli.length > 0 &&
      question.before.some((read) => read.kind === 'sql' && isUsageCount(read)) &&
      usageRowsAdded(outcome) === 0,
  );

/**
 * Tests that the run's chats left rows in `user_token_usage`. Rows are expected only from nodes that are proven to use this database.
 * For that proof, another check inserts a temporary (`ephemeral`) token into the database, and the node must recognize the token.
 */
export function* judgeUsage(
  ctx: CheckContext,
  { counted, rows, atMs }: UsageBefore,
  responses: Responses,
): Judging<TestResult<DatabaseStateKind> | undefined> {
  const exchanges = httpExchanges(responses.all()).filter(hasResponse);
  // A node gives this refusal only if it found the token.
  const recognizedTokenRequests = exchanges.filter(
    ({ request, reading }) => request.bearer.kind === 'ephemeral' && reading.refusal === 'user-token-on-global-path',
  );
  const provenNodes = new Set(recognizedTokenRequests.map(({ request }) => request.factors.node));
  const countedChats = exchanges.filter(({ request: { chat, factors }, fromMs }) => {
    const isOfCountedRoute = factors.identity === counted.identity.id && factors.provider === counted.model.id;
    return chat?.kind === 'direct' && isOfCountedRoute && fromMs > atMs;
  });
  const provenChats = countedChats.filter((chat) => provenNodes.has(chat.request.factors.node) && wasExecuted(chat));
  if (provenChats.length < MIN_CHATS) return undefined;
  const rowsAfter = sqlCountOf((yield* observe(usageCountRequest(counted, 'after all chats'))).outcome);
  if (rowsAfter === undefined || rowsAfter < rows) return undefined;
  const areAllNodesProven = probedNodes(ctx.cluster).every(({ id }) => provenNodes.has(id));
  if (rowsAfter > rows) {
    if (!areAllNodesProven) return undefined;
    const areSomeRowsMissing = rowsAfter - rows < minExpectedRows(countedChats) || hasChatWithoutRow(responses);
    if (!areSomeRowsMissing) return undefined;
    return yield* judgeLostUsage(ctx);
  }
  // No new row has appeared, so the count (column `n`) is polled a little longer.
  const count = usageCountRequest(counted, 'a moment later');
  const wait = { read: count, until: { kind: 'risen-by', column: 'n', by: 1 }, withinMs: GRACE_MS } as const;
  const pollObservation = yield* observe(
    bracketRequest({ title: 'late usage rows', effect: 'read', before: [count], stimuli: [], after: [wait] }),
  );
  const { outcome } = pollObservation;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
  const finalRows = sqlCountOf(outcome.answer.after[0]?.outcome);
  if (finalRows !== rows) return undefined;
  const reason = `${provenChats.length} chats from ${counted.identity.id} with ${counted.model.id} completed, but user_token_usage has no new rows for them`;
  return fail('usage-lost', reason, [pollObservation.question.key], { tables: ['user_token_usage'] });
}
