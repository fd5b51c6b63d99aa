import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe, observeAll } from '../../../engine/judging.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { oncePerRun } from '../../../engine/shared.js';
import { withoutResponse } from '../../../engine/without-response.js';
import { isMissingTableOrColumnError } from '../../../model/mysql-missing.js';
import type { Observation } from '../../../model/observation.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import type { ProbeResult } from '../../../model/test-result.js';

/** AISBF stores no schema version, so the columns identify it. */
export function columnsRequest(ctx: CheckContext): SqlRequest {
  const tables = Object.keys(ctx.contract.requiredColumns);
  const placeholders = tables.map(() => '?').join(', ');
  const condition = `table_schema = DATABASE() AND table_name IN (${placeholders})`;
  const selection = `table_name AS t, column_name AS c FROM information_schema.columns WHERE ${condition}`;
  const request = sqlRequest({
    title: 'columns of the tables the contract lives by',
    // The command `gate --against` compares two clusters. It needs the schema's name (`s`) to see whether they share a database.
    sql: `SELECT table_schema AS s, ${selection}`,
    params: tables,
    // Stored runs identify this query by the statement in `asks`. Earlier versions sent that statement.
    asks: { sql: `SELECT ${selection}`, params: tables },
  });
  return { ...request, optionalColumns: ['s'] };
}

/** Returns the required columns that the query did not list, by table. Complete tables are left out. Returns undefined if the query failed. */
function unlistedColumns(
  ctx: CheckContext,
  { outcome }: Observation,
): readonly { readonly table: string; readonly columns: readonly string[] }[] | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const present = new Set(outcome.answer.rows.map(({ t, c }) => `${t}.${c}`.toLowerCase()));
  return Object.entries(ctx.contract.requiredColumns)
    .map(([table, required]) => ({ table, columns: required.filter((column) => !present.has(`${table}.${column}`.toLowerCase())) }))
    .filter(({ columns }) => columns.length > 0);
}

const selectColumnsRequest = (table: string, columns: readonly string[]): SqlRequest =>
  sqlRequest({ title: `columns of ${table} that are not shown`, sql: `SELECT ${columns.join(', ')} FROM ${table} LIMIT 0` });

export interface MissingColumns {
  /** The columns that do not exist, by table. */
  readonly columns: Readonly<Record<string, readonly string[]>>;
  /** The tables that the account may not read, each with the test result that says so. */
  readonly hidden: readonly { readonly table: string; readonly result: ProbeResult }[];
}

/**
 * Finds the required columns that the database lacks. Returns undefined if the columns could not be listed.
 * MySQL lists only the columns that the account may access. So each unlisted column is tried in a SELECT. The error of that SELECT shows
 * whether the column is missing or access is denied.
 */
export const missingColumns = oncePerRun(function* (ctx): Judging<MissingColumns | undefined> {
  const listing = yield* observe(columnsRequest(ctx));
  const unlisted = unlistedColumns(ctx, listing);
  if (unlisted === undefined) return undefined;
  const selects = yield* observeAll(unlisted.map(({ table, columns }) => selectColumnsRequest(table, columns)));
  const failedSelects = unlisted.flatMap(({ table, columns }, index) => {
    const select = selects[index];
    if (select === undefined) return [];
    const { question, outcome } = select;
    const failure = withoutResponse(question, outcome);
    if (failure === undefined) return [];
    // Stored runs of earlier versions do not contain the SELECT. In their replay, every unlisted column counts as missing.
    const wasNeverSent = failure.data.because === 'not-asked';
    const isMissing = wasNeverSent || isMissingTableOrColumnError(failure.data.message);
    return [{ table, columns, failure, isMissing }];
  });
  const missing = failedSelects.filter(({ isMissing }) => isMissing);
  const denied = failedSelects.filter(({ isMissing }) => !isMissing);
  return {
    columns: Object.fromEntries(missing.map(({ table, columns }) => [table, columns])),
    hidden: denied.map(({ table, failure }) => ({ table, result: failure })),
  };
});
