import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { sqlResponseOf } from '../../../engine/outcomes.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import type { DatabaseResult } from './kind.js';

/** Lists, with the nodes' own MySQL account, the schemas that have a table which marks them as AISBF's (`account_tiers`). */
export const visibleSchemasRequest = (ctx: CheckContext): SqlRequest =>
  sqlRequest({
    title: "AISBF schemas that the nodes' account may see",
    sql: 'SELECT DISTINCT table_schema AS s FROM information_schema.tables WHERE table_name = ?',
    params: [ctx.contract.markTable],
    account: 'nodes',
  });

/**
 * Decides whether the nodes' account sees exactly one AISBF schema. Nodes look for their tables in every visible schema, and a node that finds
 * two falls back to a local SQLite file at its next start.
 *
 * @example The account sees both `aisbf_prod` and `aisbf_staging`: `schema-visible-twice`.
 */
export function* judgeVisibleSchemas(ctx: CheckContext): Judging<DatabaseResult> {
  const { question: query, outcome } = yield* observe(visibleSchemasRequest(ctx));
  const evidence = [query.key];
  const noResponseResult = withoutResponse(query, outcome);
  if (noResponseResult !== undefined) return noResponseResult;
  const rows = sqlResponseOf(outcome)?.rows ?? [];
  const schemas = rows.map(({ s: schema }) => String(schema)).toSorted();
  if (schemas.length > 1) {
    const reason = `the nodes' account may see ${schemas.length} AISBF schemas: ${schemas.join(', ')}`;
    return fail('schema-visible-twice', reason, evidence, { schemas });
  }
  const [onlySchema] = schemas;
  if (onlySchema === undefined)
    return unknown('inconclusive', "the nodes' account sees no AISBF schema", evidence, { because: 'no-schema' });
  return pass(`the nodes' account sees one AISBF schema, ${onlySchema}`, evidence, { schemas });
}
