import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observeAll } from '../../../engine/judging.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { fail, pass, worst } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { Observation } from '../../../model/observation.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import type { ProbeResult, TestResult } from '../../../model/test-result.js';
import { columnsRequest, missingColumns } from '../migration-level/columns.js';
import type { SharedDatabaseKind } from './kind.js';

export const inventoryRequests = (ctx: CheckContext): readonly SqlRequest[] =>
  ctx.contract.inventoryQueries.map(({ id, sql }) => sqlRequest({ title: `inventory ${id}`, sql }));

/** A statement that MySQL rejects is a failure. If MySQL does not respond at all, the usual result for a missing response applies. */
function failureOf({ question, outcome }: Observation): ProbeResult | undefined {
  if (outcome.kind === 'unanswered' && outcome.class === 'store-error' && question.kind === 'sql')
    return fail('query-failed', `${question.key} failed: ${outcome.message}`, [question.key], {
      query: question.sql,
      message: outcome.message,
    });
  return withoutResponse(question, outcome);
}

export function* judgeSchema(ctx: CheckContext): Judging<TestResult<SharedDatabaseKind>> {
  const columnsQuery = columnsRequest(ctx);
  const observations = yield* observeAll([columnsQuery, ...inventoryRequests(ctx)]);
  const columnReport = yield* missingColumns(ctx, undefined);
  const missing = columnReport?.columns;
  if (missing !== undefined && Object.keys(missing).length > 0) {
    const descriptions = Object.entries(missing).map(([table, names]) => `${table}(${names.join(', ')})`);
    return fail('schema-incomplete', `the declared database lacks ${descriptions.join('; ')}`, [columnsQuery.key], { missing });
  }
  const queryFailures = observations.flatMap((observation) => failureOf(observation) ?? []);
  const accessFailures = columnReport?.hidden.map(({ verdict }) => verdict) ?? [];
  const result = worst([...queryFailures, ...accessFailures]);
  if (result !== undefined) return result;
  if (missing === undefined) return fail('query-failed', 'the columns could not be read', [columnsQuery.key], { query: columnsQuery.sql });
  const evidence = observations.map(({ question }) => question.key);
  return pass('the declared database has all required columns, and its inventory queries succeed', evidence);
}
