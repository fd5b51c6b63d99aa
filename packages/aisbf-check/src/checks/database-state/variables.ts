import type { Observation } from '../../model/observation.js';

/** Returns the value of a lower-case name in the result of `SHOW VARIABLES` or `SHOW STATUS`, or undefined if the server lacks it. */
export function mysqlVariable({ outcome }: Observation, name: string): string | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const row = outcome.answer.rows.find((one) => String(one['Variable_name']).toLowerCase() === name);
  return row === undefined ? undefined : String(row['Value']);
}

export function numericMysqlVariable(observation: Observation, name: string): number | undefined {
  const text = mysqlVariable(observation, name);
  return text === undefined ? undefined : Number(text);
}
