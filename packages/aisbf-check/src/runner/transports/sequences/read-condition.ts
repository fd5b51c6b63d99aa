import type { Outcome } from '../../../model/observation.js';
import type { Until } from '../../../model/probe-request.js';

export type ConditionState = 'satisfied' | 'not-yet' | 'never';

/** The reply of the Redis command TTL for a key that does not exist. */
const TTL_OF_MISSING_KEY = -2;

/** Returns the number in a column of the first row. A missing value counts as 0, and a failed read gives undefined. */
function columnOf(outcome: Outcome | undefined, column: string): number | undefined {
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const value = outcome.answer.rows[0]?.[column];
  return value === undefined || value === null ? 0 : Number(value);
}

function exists(outcome: Outcome): boolean {
  if (outcome.kind !== 'answered') return false;
  const { answer } = outcome;
  if (answer.kind === 'sql') return answer.rows.length > 0;
  if (answer.kind !== 'redis') return false;
  if (answer.ttl !== undefined) return answer.ttl !== TTL_OF_MISSING_KEY;
  return (answer.keys ?? []).length > 0;
}

/** @param before the baseline, which only a condition on a counter needs */
export function evaluateCondition(outcome: Outcome, condition: Until, before: Outcome | undefined): ConditionState {
  if (condition.kind === 'once') return outcome.kind === 'answered' ? 'satisfied' : 'never';
  if (condition.kind === 'key-exists') return exists(outcome) ? 'satisfied' : 'not-yet';
  const baseline = columnOf(before, condition.column);
  const current = columnOf(outcome, condition.column);
  if (baseline === undefined || current === undefined) return 'not-yet';
  if (current - baseline === condition.by) return 'satisfied';
  return current - baseline > condition.by ? 'never' : 'not-yet';
}
