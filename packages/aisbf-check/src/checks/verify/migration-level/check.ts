import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import { digest } from '../../../model/key.js';
import type { TestResult } from '../../../model/test-result.js';
import { noRequests } from '../../cost-estimates.js';
import { columnsRequest, missingColumns } from './columns.js';

export interface MigrationLevelKind {
  readonly code: 'schema-incomplete';
  readonly data: {
    readonly table: string;
    /** A hash of the table's column names. */
    readonly fingerprint: string;
    /** Missing columns by table. */
    readonly missing: Readonly<Record<string, readonly string[]>>;
  };
}

const CHECK = 'migration-level';

function* judgeTable(ctx: CheckContext, table: string): Judging<TestResult<MigrationLevelKind>> {
  const { question, outcome } = yield* observe(columnsRequest(ctx));
  const evidence = [question.key];
  const noResponse = withoutResponse(question, outcome);
  if (noResponse !== undefined) return noResponse;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql')
    return unknown('inconclusive', 'the query for columns returned no rows', evidence, { because: 'foreign-answer' });
  const rows = outcome.answer.rows.filter((row) => String(row['t']).toLowerCase() === table);
  const presentColumns = new Set(rows.map((row) => String(row['c']).toLowerCase()));
  const schemaGaps = yield* missingColumns(ctx);
  const unreadable = schemaGaps?.hidden.find((hiddenTable) => hiddenTable.table === table);
  if (unreadable !== undefined) return unreadable.result;
  const missing = schemaGaps?.columns[table] ?? [];
  const fingerprint = digest([...presentColumns].toSorted());
  const { release, requiredColumns } = ctx.contract;
  if (missing.length === 0)
    return pass(`${table} has the ${requiredColumns[table]?.length ?? 0} columns that ${release} needs`, evidence, {
      table,
      fingerprint,
    });
  const problem = presentColumns.size === 0 ? `there is no table ${table}` : `${table} lacks ${missing.join(', ')}`;
  return fail('schema-incomplete', `${problem}, which ${release} needs`, evidence, { table, fingerprint, missing: { [table]: missing } });
}

export const migrationLevel: Check<MigrationLevelKind> = defineCheck({
  id: CHECK,
  title: 'the shared database has every table and column that the release needs',
  layer: 'database',
  severity: 'error',
  version: 1,
  usualCost: noRequests,
  notApplicable(ctx) {
    if (ctx.cluster.mysql === undefined) return missingSettingReason('mysql');
    return Object.keys(ctx.contract.requiredColumns).length === 0 ? 'the contract names no columns' : undefined;
  },
  needs: () => [[]],
  cells: (ctx) => Object.keys(ctx.contract.requiredColumns).map((table) => ({ check: CHECK, part: table })),
  // One query lists the columns, and a second one may test whether unlisted columns are missing or only unreadable.
  worstCase: () => ({ requests: 2, completions: 0 }),
  judge: ({ part = '' }, ctx) => judgeTable(ctx, part),
});
