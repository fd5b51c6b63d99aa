import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** The parts of a list, but for commas in parentheses and texts. */
const partsOf = (list: string): readonly string[] => list.match(/(?:\((?:[^()]|\([^()]*\))*\)|'[^']*'|[^,])+/g) ?? [];

/** The columns that a SELECT of ours gives; none where its words do not tell. */
export function columnsOf(sql: string): readonly string[] {
  const [, list = ''] = /^\s*SELECT\s+(?:DISTINCT\s+)?(.+?)(?:\s+FROM\s|$)/is.exec(sql) ?? [];
  return partsOf(list).flatMap((part) => /(\w+)\s*$/.exec(part)?.[1] ?? []);
}

/**
 * A result as today's statement would have given it. A record may hold it of other words, which lacked a column that is read today: then it was not
 * asked for.
 */
export function asAskedToday(request: ProbeRequest, observation: Observation): Observation {
  const { question, outcome } = observation;
  if (request.kind !== 'sql' || question.kind !== 'sql' || question.sql === request.sql) return observation;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return observation;
  const [row] = outcome.answer.rows;
  const lacking =
    row === undefined
      ? []
      : columnsOf(request.sql).filter((column) => !(column in row) && request.optionalColumns?.includes(column) !== true);
  if (lacking.length === 0) return observation;
  const detail = `the record is of a version that did not read ${lacking.join(', ')}`;
  return { ...observation, outcome: { kind: 'withheld', because: 'not-asked', detail } };
}
