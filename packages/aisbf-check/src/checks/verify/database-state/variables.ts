import type { Observation } from '../../../model/observation.js';

/** `name` must be in lower case. */
export function mysqlVariable({ outcome }: Observation, name: string): string | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const row = outcome.answer.rows.find((candidate) => String(candidate['Variable_name']).toLowerCase() === name);
  return row === undefined ? undefined : String(row['Value']);
}

export function numericMysqlVariable(observation: Observation, name: string): number | undefined {
  const text = mysqlVariable(observation, name);
  return text === undefined ? undefined : Number(text);
}
