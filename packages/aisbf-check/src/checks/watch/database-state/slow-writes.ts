import { isPlainObject } from 'es-toolkit';
import { httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe, type Responses } from '../../../engine/judging.js';
import { identityOf } from '../../../engine/nodes.js';
import { bracketRequest } from '../../../engine/probes/bracket.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { fail } from '../../../engine/results.js';
import type { Outcome, Row } from '../../../model/observation.js';
import type { HttpRequest, SqlRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { chatsIfAllAreSlow } from '../../../patterns/standstills.js';
import type { DatabaseStateKind } from '../../verify/database-state/kind.js';

/** A slow write during one chat may be chance. */
export const SLOW_WRITE_CHATS = 2;

/** `SET` is how the body of a trigger appears. The text of a statement is not selected, because it may hold a secret. */
const SLOW_WRITES = `SELECT time AS seconds FROM information_schema.processlist
WHERE db = DATABASE() AND time BETWEEN 1 AND ? AND info REGEXP '^[[:space:]]*(INSERT|UPDATE|REPLACE|COMMIT|SET)' LIMIT 1`;

/**
 * A row has the time at which its INSERT began, so its age when it first appears is the duration of the write. This shows what the
 * process list hides: the sessions of other accounts, and the triggers that they defined. On a replica the age would be its lag.
 */
const NEW_ROW_AGE = `SELECT TIMESTAMPDIFF(SECOND, timestamp, NOW()) AS seconds FROM token_usage
WHERE id > ? AND provider_id = ? AND @@read_only = 0 ORDER BY id LIMIT 1`;

/** Both times are whole seconds, so a quick write can seem 1 s old. */
const MIN_ROW_AGE_SECONDS = 2;

const firstRowOf = (outcome: Outcome | undefined): Row | undefined =>
  outcome?.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.rows[0] : undefined;

/** Returns the read of the next usage row, or none if the account may not read that table. */
function* nextRowReads(account: SqlRequest['account'], provider: string, nth: number): Judging<readonly SqlRequest[]> {
  const lastRow = sqlRequest({ title: 'last usage row', sql: 'SELECT MAX(id) AS id FROM token_usage', account, nth });
  const row = firstRowOf((yield* observe({ ...lastRow, isOptional: true })).outcome);
  return row === undefined ? [] : [sqlRequest({ title: 'next usage row', sql: NEW_ROW_AGE, params: [row['id'] ?? 0, provider], account })];
}

function describeSlowWrite(outcome: Outcome): string | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
  const [processList, nextRow] = outcome.answer.meanwhile ?? [];
  if (processList?.satisfied === true) return "MySQL's process list showed a write that had run for a second";
  // A row that was there before the polling began may be old for any reason.
  if (firstRowOf(outcome.answer.before[0]) !== undefined) return undefined;
  const seconds = Number(firstRowOf(nextRow?.outcome)?.['seconds']);
  return seconds >= MIN_ROW_AGE_SECONDS ? `MySQL took about ${seconds} s by its own clock to add a row to token_usage` : undefined;
}

/** If every chat is slow, this times MySQL's writes during further chats. Only that tells a slow write from slow models. */
export function* judgeSlowWrites(ctx: CheckContext, responses: Responses): Judging<TestResult<DatabaseStateKind> | undefined> {
  const [quickest] = chatsIfAllAreSlow(httpExchanges(responses.all()));
  if (quickest === undefined) return undefined;
  const { to, factors, body } = quickest.request;
  const identity = identityOf(ctx.cluster, factors.identity ?? '');
  const model = isPlainObject(body) ? ctx.contract.parseModel(String(body['model'])) : undefined;
  if (identity === undefined || model === undefined) return undefined;
  const read = sqlRequest({
    title: 'slow writes',
    sql: SLOW_WRITES,
    // A statement that is older than a whole chat belongs to some other job.
    params: [Math.floor(quickest.tookMs / 1000)],
    // Without the privilege PROCESS, an account sees only its own sessions.
    account: ctx.cluster.mysql?.nodesAccount === undefined ? 'read' : 'nodes',
  });
  const evidence: string[] = [];
  let slowWrite: string | undefined;
  for (let count = 1; count <= SLOW_WRITE_CHATS; count++) {
    const chat = chatRequest(ctx, { to, identity, model, providers: factors.candidates, nth: `slow write ${count}` });
    if (chat?.chat === undefined) return undefined;
    const before = yield* nextRowReads(read.account, model.id, count);
    const meanwhile = [read, ...before].map((polled) => ({ read: polled, until: { kind: 'key-exists' } }) as const);
    const stimuli: readonly HttpRequest[] = [{ ...chat, chat: { ...chat.chat, timesStore: true } }];
    const bracket = bracketRequest({ title: 'slow writes during a chat', effect: 'spends', before, stimuli, meanwhile });
    slowWrite = describeSlowWrite((yield* observe({ ...bracket, isOptional: true })).outcome);
    if (slowWrite === undefined) return undefined;
    evidence.push(bracket.key);
  }
  const reason = `every chat took ${quickest.tookMs} ms or more; during ${SLOW_WRITE_CHATS} of ${SLOW_WRITE_CHATS} further chats, ${slowWrite}`;
  return fail('slow-writes', reason, evidence);
}
