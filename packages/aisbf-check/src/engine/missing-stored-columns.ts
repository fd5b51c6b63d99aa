import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';

/** Matches text in parentheses, with up to 1 nested pair, such as `(MAX(a), b)`. */
const PARENTHESIZED = /\((?:[^()]|\([^()]*\))*\)/;
const STRING_LITERAL = /'[^']*'/;
const LIST_ITEM = new RegExp(`(?:${PARENTHESIZED.source}|${STRING_LITERAL.source}|[^,])+`, 'g');

const splitSqlList = (list: string): readonly string[] => list.match(LIST_ITEM) ?? [];

/** Returns the column names of one of this tool's SELECT statements, or an empty list if the SQL does not name them. */
export function selectedColumnsOf(sql: string): readonly string[] {
  const [, list = ''] = /^\s*SELECT\s+(?:DISTINCT\s+)?(.+?)(?:\s+FROM\s|$)/is.exec(sql) ?? [];
  // The last word of each expression is its column name or alias.
  return splitSqlList(list).flatMap((expression) => /(\w+)\s*$/.exec(expression)?.[1] ?? []);
}

/**
 * Compares a stored response with the current SQL request. An older version of this tool may have selected fewer columns.
 * If the stored rows lack a required column, the outcome becomes `withheld` (not sent). Any other observation is returned unchanged.
 */
export function withheldIfColumnsMissing(request: ProbeRequest, observation: Observation): Observation {
  const { question, outcome } = observation;
  if (request.kind !== 'sql' || question.kind !== 'sql' || question.sql === request.sql) return observation;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return observation;
  const [row] = outcome.answer.rows;
  if (row === undefined) return observation;
  const requiredColumns = selectedColumnsOf(request.sql).filter((column) => !request.optionalColumns?.includes(column));
  const missingColumns = requiredColumns.filter((column) => !(column in row));
  if (missingColumns.length === 0) return observation;
  const detail = `the record is from a version that did not read ${missingColumns.join(', ')}`;
  return { ...observation, outcome: { kind: 'withheld', because: 'not-asked', detail } };
}
