import { saysMissing } from '../../model/mysql-missing.js';
import type { Observation } from '../../model/observation.js';
import type { SqlRequest } from '../../model/probe-request.js';
import type { ProbeResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe, observeAll } from '../core/judging.js';
import { shared } from '../core/shared.js';
import { withoutResponse } from '../core/without-response.js';
import { sqlRequest } from '../probes/sql.js';

/** Columns of the tables that the contract lives by: the released software keeps no schema version, so these are its fingerprint. */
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

/** Columns that the account is not shown, by table; undefined where the columns were not read. Tables that are whole are left out. */
function notShown(
  ctx: CheckContext,
  { outcome }: Observation,
): readonly (readonly [table: string, columns: readonly string[]])[] | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const present = new Set(outcome.answer.rows.map(({ t, c }) => `${t}.${c}`.toLowerCase()));
  return Object.entries(ctx.contract.requiredColumns)
    .map(([table, columns]) => [table, columns.filter((column) => !present.has(`${table}.${column}`.toLowerCase()))] as const)
    .filter(([, columns]) => columns.length > 0);
}

const readingOf = (table: string, columns: readonly string[]): SqlRequest =>
  sqlRequest({ title: `columns of ${table} that are not shown`, sql: `SELECT ${columns.join(', ')} FROM ${table} LIMIT 0` });

/** Columns that are not there, and what to say of tables that the account may not look into. */
export interface Missing {
  readonly columns: Readonly<Record<string, readonly string[]>>;
  readonly hidden: readonly { readonly table: string; readonly verdict: ProbeResult }[];
}

/**
 * What is missing, by table; undefined where the columns were not read. MySQL lists only those columns that the account has a right to, so those
 * that are not shown are read: one that is not there fails, one without the right is denied.
 */
export const missingColumns = shared(
  () => '',
  function* (ctx, _: undefined): Judging<Missing | undefined> {
    const lacks = notShown(ctx, yield* observe(columnsRequest(ctx)));
    if (lacks === undefined) return undefined;
    const read = yield* observeAll(lacks.map(([table, names]) => readingOf(table, names)));
    const found = lacks.flatMap(([table, names], at) => {
      const control = read[at];
      const verdict = control === undefined ? undefined : withoutResponse(control.question, control.outcome);
      // Records of older versions have no control.
      const isMissing = verdict?.data.because === 'not-asked' || saysMissing(verdict?.data.message);
      return verdict === undefined ? [] : [{ table, names, verdict, isMissing }];
    });
    return {
      columns: Object.fromEntries(found.flatMap(({ table, names, isMissing }) => (isMissing ? [[table, names]] : []))),
      hidden: found.flatMap(({ table, verdict, isMissing }) => (isMissing ? [] : [{ table, verdict }])),
    };
  },
);
