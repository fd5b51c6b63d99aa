import type { BracketResponse, ConvergenceResponse, Outcome, RedisResponse, Response, SqlResponse } from '../model/observation.js';

// Each function reads one kind of response from a probe's outcome. It returns undefined if the probe failed or was not sent.

const responseIn = (outcome: Outcome | undefined): Response | undefined => (outcome?.kind === 'answered' ? outcome.answer : undefined);

export function sqlResponseOf(outcome: Outcome | undefined): SqlResponse | undefined {
  const response = responseIn(outcome);
  return response?.kind === 'sql' ? response : undefined;
}

/** Returns the result of a `SELECT COUNT(*) AS n` query. */
export function sqlCountOf(outcome: Outcome | undefined): number | undefined {
  const count = sqlResponseOf(outcome)?.rows[0]?.['n'];
  return count === undefined || count === null ? undefined : Number(count);
}

export function redisResponseOf(outcome: Outcome | undefined): RedisResponse | undefined {
  const response = responseIn(outcome);
  return response?.kind === 'redis' ? response : undefined;
}

/** Returns what the steps of a bracket gave: the reads of a store `before` and `after` its HTTP requests, and its clean-up. */
export function stepResultsOf(outcome: Outcome | undefined): BracketResponse | undefined {
  const response = responseIn(outcome);
  return response?.kind === 'bracket' ? response : undefined;
}

/** Returns the changes that a convergence probe made, each with the time at which every polled node showed it. */
export function polledChangesOf(outcome: Outcome | undefined): ConvergenceResponse['changes'] | undefined {
  const response = responseIn(outcome);
  return response?.kind === 'convergence' ? response.changes : undefined;
}
