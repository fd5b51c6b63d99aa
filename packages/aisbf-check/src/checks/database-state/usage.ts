/**
 * Tests that chats leave usage rows in MySQL. It counts the rows of one user and provider (`counted`) before and after the run's chats.
 * The `Judging` generators yield requests for the runner to send. A `bracket` is a multi-step request that reads the database `before`
 * and `after` it sends other requests (`stimuli`).
 */

import { uniqBy } from 'es-toolkit';
import { z } from 'zod';
import { type ExchangeWithResponse, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe, type Responses } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail } from '../core/results.js';
import { bracketRequest } from '../probes/bracket.js';
import { sqlCountOf } from '../scenarios/canary-row.js';
import { usageRowsAdded } from '../scenarios/usage-probe.js';
import { type CountedChat, chatForUsageCounting, isUsageCount, usageCountRequest } from '../scenarios/usage-rows.js';
import type { DatabaseStateKind } from './kind.js';
import { judgeLostUsage } from './lost-usage.js';

/** A single row may be lost with a dropped connection, so one chat proves nothing. */
const MIN_CHATS = 2;
/** How long to wait for rows that become visible late. */
const GRACE_MS = 3000;
/** A completion's `created` field and the Date header are rounded to whole seconds. */
const ROUNDING_MS = 1000;

export interface UsageBefore {
  readonly counted: CountedChat;
  readonly rows: number;
  /** When the count was finished, in milliseconds since the run began. */
  readonly atMs: number;
}

/** Counts the usage rows of one user and provider before the run's chats. */
export function* countUsageBeforeChats(ctx: CheckContext): Judging<UsageBefore | undefined> {
  const counted = chatForUsageCounting(ctx);
  if (counted === undefined) return undefined;
  const { outcome, atMs, durationMs } = yield* observe({ ...usageCountRequest(counted, 'before all chats'), isOptional: true });
  const rows = sqlCountOf(outcome);
  return rows === undefined ? undefined : { counted, rows, atMs: atMs + durationMs };
}

const createdSchema = z.looseObject({ created: z.number() });

/** True if the provider really generated this completion. One from the response cache is older than its request and leaves no usage row. */
function wasExecuted({ http, reading: { meaning: completion }, tookMs }: ExchangeWithResponse): boolean {
  const createdSeconds = createdSchema.safeParse(responseView(http).json).data?.created ?? 0;
  const ageMs = Date.parse(http.headers['date'] ?? '') - 1000 * createdSeconds;
  return (completion.totalTokens ?? 0) > 0 && ageMs <= tookMs + ROUNDING_MS;
}

/** Returns the minimum number of rows that these chats leave. Each prompt counts once, because a repeated one may come from the cache. */
const minExpectedRows = (calls: readonly ExchangeWithResponse[]): number =>
  uniqBy(calls, ({ request }) => JSON.stringify(request.body)).filter((call) =>
    call.request.chat?.stream === true ? call.reading.meaning.code === 'completed' : wasExecuted(call),
  ).length;

/** True if another check counted a single chat and found no row. The total can hide that loss, because rotations add rows for the same provider. */
const hasUncountedChat = (responses: Responses): boolean =>
  [...responses.all()].some(
    ({ question: request, outcome }) =>
      request.kind === 'bracket' &&
      request.stimuli.length > 0 &&
      request.before.some((read) => read.kind === 'sql' && isUsageCount(read)) &&
      usageRowsAdded(outcome) === 0,
  );

/**
 * Tests that the run's chats left rows in `user_token_usage`. Only nodes that are proven to use this database are expected to write them.
 * The proof is that a node recognized the canary: a temporary (`ephemeral`) token that another check inserted into this database.
 */
export function* judgeUsage(
  ctx: CheckContext,
  { counted, rows, atMs }: UsageBefore,
  responses: Responses,
): Judging<TestResult<DatabaseStateKind> | undefined> {
  const exchanges = httpExchanges(responses.all()).filter(hasResponse);
  // A node gives this refusal only if it found the token.
  const canaries = exchanges.filter(
    ({ request, reading }) => request.bearer.kind === 'ephemeral' && reading.refusal === 'user-token-on-global-path',
  );
  const provenNodes = new Set(canaries.map(({ request }) => request.factors.node));
  const calls = exchanges.filter(({ request: { chat, factors: labels }, fromMs }) => {
    const isOfCountedRoute = labels.identity === counted.identity.id && labels.provider === counted.model.id;
    return chat?.kind === 'direct' && isOfCountedRoute && fromMs > atMs;
  });
  const chats = calls.filter((call) => provenNodes.has(call.request.factors.node) && wasExecuted(call));
  if (chats.length < MIN_CHATS) return undefined;
  const rowsAfter = sqlCountOf((yield* observe(usageCountRequest(counted, 'after all chats'))).outcome);
  if (rowsAfter === undefined || rowsAfter < rows) return undefined;
  const areAllNodesProven = probedNodes(ctx.cluster).every(({ id }) => provenNodes.has(id));
  if (rowsAfter > rows) {
    if (!areAllNodesProven) return undefined;
    const areSomeRowsMissing = rowsAfter - rows < minExpectedRows(calls) || hasUncountedChat(responses);
    if (!areSomeRowsMissing) return undefined;
    return yield* judgeLostUsage(ctx);
  }
  // No new row has appeared, so the count (column `n`) is polled a little longer.
  const count = usageCountRequest(counted, 'a moment later');
  const wait = { read: count, until: { kind: 'risen-by', column: 'n', by: 1 }, withinMs: GRACE_MS } as const;
  const after = yield* observe(bracketRequest({ title: 'late usage rows', effect: 'read', before: [count], stimuli: [], after: [wait] }));
  const { outcome } = after;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
  const finalRows = sqlCountOf(outcome.answer.after[0]?.outcome);
  if (finalRows !== rows) return undefined;
  const reason = `${chats.length} chats of ${counted.identity.id} over ${counted.model.id} completed, and user_token_usage has no new row for them`;
  return fail('usage-lost', reason, [after.question.key], { tables: ['user_token_usage'] });
}
