import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import type { SharedDatabaseKind } from './kind.js';

/** A schema is AISBF's if it has the table `markTable`. */
export const visibleSchemasRequest = (ctx: CheckContext): SqlRequest =>
  sqlRequest({
    title: "AISBF schemas that the nodes' account may see",
    sql: 'SELECT DISTINCT table_schema AS s FROM information_schema.tables WHERE table_name = ?',
    params: [ctx.contract.markTable],
    account: 'nodes',
  });

/**
 * Judges whether the nodes' account sees exactly one AISBF schema. Nodes look for their tables in every visible schema, and a node that finds
 * two falls back to a local SQLite file at its next start.
 */
export function* judgeVisibleSchemas(ctx: CheckContext): Judging<TestResult<SharedDatabaseKind>> {
  const { question, outcome } = yield* observe(visibleSchemasRequest(ctx));
  const evidence = [question.key];
  const noResponseResult = withoutResponse(question, outcome);
  if (noResponseResult !== undefined) return noResponseResult;
  const rows = outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.rows : [];
  const schemas = rows.map(({ s }) => String(s)).toSorted();
  if (schemas.length > 1) {
    const reason = `the nodes' account may see ${schemas.length} AISBF schemas: ${schemas.join(', ')}`;
    return fail('schema-visible-twice', reason, evidence, { schemas });
  }
  const [onlySchema] = schemas;
  if (onlySchema === undefined)
    return unknown('inconclusive', "the nodes' account sees no AISBF schema", evidence, { because: 'no-schema' });
  return pass(`the nodes' account sees one AISBF schema, ${onlySchema}`, evidence, { schemas });
}
