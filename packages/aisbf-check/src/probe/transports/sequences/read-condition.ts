import type { Outcome } from '../../../model/observation.js';
import type { Until } from '../../../model/probe-request.js';

/** Whether a polled read meets its condition, may still meet it, or can no longer meet it. */
export type ConditionState = 'satisfied' | 'not-yet' | 'never';

function columnOf(outcome: Outcome | undefined, column: string): number | undefined {
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  const value = outcome.answer.rows[0]?.[column];
  return value === undefined || value === null ? 0 : Number(value);
}

function exists(outcome: Outcome): boolean {
  if (outcome.kind !== 'answered') return false;
  const { answer: response } = outcome;
  if (response.kind === 'sql') return response.rows.length > 0;
  if (response.kind !== 'redis') return false;
  return response.ttl === undefined ? (response.keys ?? []).length > 0 : response.ttl !== -2;
}

/** Evaluates a read of MySQL or Redis against its condition. @param before the same read before the requests under test, if there was one */
export function evaluateCondition(outcome: Outcome, until: Until, before: Outcome | undefined): ConditionState {
  if (until.kind === 'once') return outcome.kind === 'answered' ? 'satisfied' : 'never';
  if (until.kind === 'key-exists') return exists(outcome) ? 'satisfied' : 'not-yet';
  const baseline = columnOf(before, until.column);
  const current = columnOf(outcome, until.column);
  if (baseline === undefined || current === undefined) return 'not-yet';
  if (current - baseline === until.by) return 'satisfied';
  return current - baseline > until.by ? 'never' : 'not-yet';
}
