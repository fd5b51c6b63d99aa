import { isMissingTableOrColumnError } from '../../model/mysql-missing.js';
import type { Observation } from '../../model/observation.js';
import type { SqlRequest } from '../../model/probe-request.js';
import type { ProbeResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe, observeAll } from '../core/judging.js';
import { sharedAcrossCases } from '../core/shared.js';
import { withoutResponse } from '../core/without-response.js';
import { sqlRequest } from '../probes/sql.js';

// Finds out whether the database has the tables and columns that the AISBF release requires.

/** Builds the query for the columns of the tables that this tool depends on. AISBF stores no schema version, so the columns identify it. */
export function columnsRequest(ctx: CheckContext): SqlRequest {
  const tables = Object.keys(ctx.contract.requiredColumns);
  const selection = `table_name AS t, column_name AS c FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name IN (${tables.map(() => '?').join(', ')})`;
  const request = sqlRequest({
    title: 'columns of the tables the contract lives by',
    // `gate --against` needs the name of the schema to see whether two clusters share it.
    sql: `SELECT table_schema AS s, ${selection}`,
    params: tables,
    // This is the statement of earlier versions. It still identifies the probe, so that stored records match.
    asks: { sql: `SELECT ${selection}`, params: tables },
  });
  return { ...request, optionalColumns: ['s'] };
}

/** Returns the required columns that the query did not list, by table, or undefined if the query failed. Omits complete tables. */
function unlistedColumns(
  ctx: CheckContext,
  { outcome }: Observation,
): readonly { readonly table: string; readonly columns: readonly string[] }[] | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const present = new Set(outcome.answer.rows.map(({ t: table, c: column }) => `${table}.${column}`.toLowerCase()));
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
  readonly hidden: readonly { readonly table: string; readonly verdict: ProbeResult }[];
}

/**
 * Finds the required columns that the database lacks, once in a run. Returns undefined if the columns could not be listed. MySQL lists only
 * columns that the account may access, so unlisted ones are tried in a SELECT: its error shows whether they are missing or access is denied.
 */
export const missingColumns = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<MissingColumns | undefined> {
    const listing = yield* observe(columnsRequest(ctx));
    const unlisted = unlistedColumns(ctx, listing);
    if (unlisted === undefined) return undefined;
    const selects = yield* observeAll(unlisted.map(({ table, columns }) => selectColumnsRequest(table, columns)));
    const failedSelects = unlisted.flatMap(({ table, columns }, index) => {
      const select = selects[index];
      if (select === undefined) return [];
      const { question: request, outcome } = select;
      const failure = withoutResponse(request, outcome);
      if (failure === undefined) return [];
      // Records of older versions lack the SELECT, and there an unlisted column counts as missing.
      const isMissing = failure.data.because === 'not-asked' || isMissingTableOrColumnError(failure.data.message);
      return [{ table, columns, failure, isMissing }];
    });
    const missing = failedSelects.filter(({ isMissing }) => isMissing);
    const denied = failedSelects.filter(({ isMissing }) => !isMissing);
    return {
      columns: Object.fromEntries(missing.map(({ table, columns }) => [table, columns])),
      hidden: denied.map(({ table, failure }) => ({ table, verdict: failure })),
    };
  },
);
