import type { Observation, Row } from '../model/observation.js';
import type { RunView } from './run-view.js';

export const rowsOf = (probe: Observation | undefined): readonly Row[] | undefined =>
  probe?.outcome.kind === 'answered' && probe.outcome.answer.kind === 'sql' ? probe.outcome.answer.rows : undefined;

/** Returns the rows of an inventory query, such as that for users. Returns undefined if it was not run, or if it reached its LIMIT. */
export function inventoryRowsOf({ ctx, record }: RunView, id: string): readonly Row[] | undefined {
  const sql = ctx.contract.inventoryQueries.find((query) => query.id === id)?.sql;
  const rows = rowsOf(record.observations.find(({ question }) => question.kind === 'sql' && question.sql === sql));
  const mayBeTruncated = sql?.endsWith(`LIMIT ${rows?.length}`);
  return mayBeTruncated ? undefined : rows;
}
