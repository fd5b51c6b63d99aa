import { type Exchange, exchangeOf, httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe, observeAll, type Responses, together } from '../../../engine/judging.js';
import { identityOf, probedNodes } from '../../../engine/nodes.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { fail } from '../../../engine/results.js';
import { isMissingTableOrColumnError } from '../../../model/mysql-missing.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import type { DatabaseStateKind } from './kind.js';

type Result = TestResult<DatabaseStateKind> | undefined;

const tablesOf = ({ contract }: CheckContext): readonly string[] => Object.keys(contract.requiredColumns);

/** Returns the maximum number of queries: each table is read once, and may be searched for malformed rows. */
export const maxTableRequests = (ctx: CheckContext): number => 2 * tablesOf(ctx).length;

const accountForReads = ({ cluster }: CheckContext): SqlRequest['account'] =>
  cluster.mysql?.nodesAccount === undefined ? 'read' : 'nodes';

function* readTable(ctx: CheckContext, table: string): Judging<Exchange<SqlRequest> & { readonly table: string }> {
  const request = sqlRequest({ title: `a row of ${table}`, sql: `SELECT 1 FROM ${table} LIMIT 1`, account: accountForReads(ctx) });
  return { ...exchangeOf(request, yield* observe(request)), table };
}

/** These errors concern the connection or the statement, not a particular table. */
const INTERRUPTED = /connection|interrupted|shutdown|deadlock/i;

function* judgeReadable(ctx: CheckContext): Judging<Result> {
  const reads = yield* together(tablesOf(ctx).map((table) => readTable(ctx, table)));
  // If no table can be read, the cause is the server or the account, not a table.
  if (reads.every(({ lost }) => lost !== undefined)) return undefined;
  const denied = reads.filter(({ request, lost }) => lost === 'store-denied' && request.account === 'nodes');
  const broken = reads.filter(({ lost, reading: { words } }) => {
    if (lost !== 'store-error') return false;
    return !isMissingTableOrColumnError(words) && !INTERRUPTED.test(words);
  });
  const failing = denied.length > 0 ? denied : broken;
  const [first] = failing;
  if (first === undefined) return undefined;
  const evidence = failing.map(({ request }) => request.key);
  const data = { tables: failing.map(({ table }) => table), message: first.reading.words };
  return fail(denied.length > 0 ? 'nodes-cannot-read' : 'table-unreadable', `MySQL said: ${data.message}`, evidence, data);
}

/** Returns the query for rows whose `config` is not valid JSON. It selects only their owners, because a configuration contains API keys. */
function malformedRowsRequest(ctx: CheckContext, table: string, usernames: readonly string[]): SqlRequest {
  const fromClause = `FROM ${table} c JOIN users u ON u.id = c.user_id WHERE u.username IN (${usernames.map(() => '?').join(', ')}) AND NOT JSON_VALID(c.config) LIMIT 5`;
  return sqlRequest({
    title: `malformed rows of ${table}`,
    sql: `SELECT u.username ${fromClause}`,
    // The request's key is derived from this former query, so that old run records still match.
    asks: { sql: `SELECT c.id, u.username ${fromClause}`, params: usernames },
    params: usernames,
    account: accountForReads(ctx),
  });
}

function* judgeRows(ctx: CheckContext, errors: readonly Exchange[]): Judging<Result> {
  const failingIdentityIds = errors.map(({ request }) => request.factors.identity ?? '');
  const usernames = [...new Set(failingIdentityIds.flatMap((id) => identityOf(ctx.cluster, id)?.username ?? []))].toSorted();
  if (usernames.length === 0) return undefined;
  const tables = tablesOf(ctx).filter((table) => ctx.contract.requiredColumns[table]?.includes('config'));
  const reads = yield* observeAll(tables.map((table) => malformedRowsRequest(ctx, table, usernames)));
  for (const [index, { question, outcome }] of reads.entries()) {
    const rows = outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.rows : [];
    if (rows.length === 0) continue;
    const owners = rows.map(({ username }) => `a row of ${username}`).join(', ');
    return fail('row-malformed', `config in ${tables[index]} is not valid JSON: ${owners}`, [question.key], {
      tables: tables.slice(index, index + 1),
    });
  }
  return undefined;
}

export const internalErrorsIn = (responses: Responses): readonly Exchange[] =>
  httpExchanges(responses.all()).filter(({ reading }) => reading.status === 500 && ['node', 'store'].includes(reading.author));

/** If most nodes return internal errors, looks for unreadable tables and malformed rows. Otherwise it sends nothing. */
export function* judgeTables(ctx: CheckContext, responses: Responses): Judging<Result> {
  const errors = internalErrorsIn(responses);
  const failingNodes = new Set(errors.flatMap(({ request }) => request.factors.node ?? []));
  const doMostNodesFail = 2 * failingNodes.size > probedNodes(ctx.cluster).length;
  if (!doMostNodesFail) return undefined;
  return (yield* judgeReadable(ctx)) ?? (yield* judgeRows(ctx, errors));
}
