import { isMissingTableOrColumnError } from '../../model/mysql-missing.js';
import type { Observation } from '../../model/observation.js';
import type { SqlRequest } from '../../model/probe-request.js';
import type { ProbeResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe, observeAll } from '../core/judging.js';
import { shared } from '../core/shared.js';
import { withoutResponse } from '../core/without-response.js';
import { sqlRequest } from '../probes/sql.js';

/** Builds the query for the columns of the tables that this tool depends on. AISBF stores no schema version, so the columns identify it. */
export function columnsRequest(ctx: CheckContext): SqlRequest {
  const tables = Object.keys(ctx.contract.requiredColumns);
  const columns = `table_name AS t, column_name AS c FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name IN (${tables.map(() => '?').join(', ')})`;
  const request = sqlRequest({
    title: 'columns of the tables the contract lives by',
    // `gate --against` needs the name of the schema to see whether two clusters share it.
    sql: `SELECT table_schema AS s, ${columns}`,
    params: tables,
    asks: { sql: `SELECT ${columns}`, params: tables },
  });
  return { ...request, optionalColumns: ['s'] };
}

/** Returns the required columns that the query did not list, by table, or undefined if the query failed. Omits complete tables. */
function unlistedColumns(
  ctx: CheckContext,
  { outcome }: Observation,
): readonly (readonly [table: string, columns: readonly string[]])[] | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const present = new Set(outcome.answer.rows.map(({ t, c }) => `${t}.${c}`.toLowerCase()));
  return Object.entries(ctx.contract.requiredColumns)
    .map(([table, columns]) => [table, columns.filter((column) => !present.has(`${table}.${column}`.toLowerCase()))] as const)
    .filter(([, columns]) => columns.length > 0);
}

const selectColumnsRequest = (table: string, columns: readonly string[]): SqlRequest =>
  sqlRequest({ title: `columns of ${table} that are not shown`, sql: `SELECT ${columns.join(', ')} FROM ${table} LIMIT 0` });

/** The columns that do not exist, and the results for tables that the account may not read (`hidden`). */
export interface MissingColumns {
  readonly columns: Readonly<Record<string, readonly string[]>>;
  readonly hidden: readonly { readonly table: string; readonly verdict: ProbeResult }[];
}

/**
 * Finds the required columns that the database lacks. Returns undefined if the columns could not be listed. MySQL lists only columns that
 * the account may access, so unlisted ones are selected as a control: the error shows whether they are missing or access is denied.
 */
export const missingColumns = shared(
  () => '',
  function* (ctx, _: undefined): Judging<MissingColumns | undefined> {
    const unlisted = unlistedColumns(ctx, yield* observe(columnsRequest(ctx)));
    if (unlisted === undefined) return undefined;
    const controls = yield* observeAll(unlisted.map(([table, names]) => selectColumnsRequest(table, names)));
    const found = unlisted.flatMap(([table, names], index) => {
      const control = controls[index];
      const verdict = control === undefined ? undefined : withoutResponse(control.question, control.outcome);
      // Records of older versions have no control.
      const isMissing = verdict?.data.because === 'not-asked' || isMissingTableOrColumnError(verdict?.data.message);
      return verdict === undefined ? [] : [{ table, names, verdict, isMissing }];
    });
    return {
      columns: Object.fromEntries(found.flatMap(({ table, names, isMissing }) => (isMissing ? [[table, names]] : []))),
      hidden: found.flatMap(({ table, verdict, isMissing }) => (isMissing ? [] : [{ table, verdict }])),
    };
  },
);
