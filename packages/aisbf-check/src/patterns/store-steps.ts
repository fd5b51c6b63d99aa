import type { Observation, Outcome } from '../model/observation.js';
import type { BracketRequest, ConvergenceRequest, ProbeRequest, ReadRequest } from '../model/probe-request.js';

// An observation records one probe (`question`) and its outcome. Most probes are a single request, but two kinds are a sequence of
// requests. This file unpacks those, so that a caller can look at each command to MySQL or Redis by itself.

/** One request of a probe, with its own outcome. */
export interface ProbeStep {
  /** It is undefined if the probe has no such request, as when it inserts no test row. */
  readonly request: ProbeRequest | undefined;
  readonly outcome: Outcome;
  /** True if the step ran at the very end of its probe. */
  readonly isAtEnd?: true;
}

/** A `convergence` probe makes changes, and waits until every node shows each. A step is the request `make`, with the outcome `made`. */
function stepsOfConvergence({ changes }: ConvergenceRequest, outcome: Outcome): readonly ProbeStep[] {
  const response = outcome.kind === 'answered' ? outcome.answer : undefined;
  // If the probe failed as a whole, that failure is put down to its first change.
  if (response?.kind !== 'convergence') return [{ request: changes[0]?.make, outcome }];
  return response.changes.map(({ made }, index) => ({ request: changes[index]?.make, outcome: made }));
}

/** A `bracket` probe inserts test rows (`setup`), sends requests to nodes, and then reads a store (`after`) to see their effect. */
function stepsOfBracket({ setup, after }: BracketRequest, outcome: Outcome): readonly ProbeStep[] {
  // The inserts have no outcomes of their own, so that of the whole probe is put down to the first.
  const firstInsert = { request: setup[0], outcome };
  const response = outcome.kind === 'answered' ? outcome.answer : undefined;
  if (response?.kind !== 'bracket') return [firstInsert];
  const finalReads = response.after.map(
    (read, index): ProbeStep => ({ request: after[index]?.read, outcome: read.outcome, isAtEnd: true }),
  );
  return [firstInsert, ...finalReads];
}

/**
 * Returns the requests of a probe that may have gone to a store, each with its outcome.
 *
 * @example `SELECT 1` has one step. A probe that inserts a token, sends it to the nodes and counts a row has two: the insert and the count.
 */
export function stepsOf({ question: probe, outcome }: Observation): readonly ProbeStep[] {
  if (probe.kind === 'convergence') return stepsOfConvergence(probe, outcome);
  if (probe.kind === 'bracket') return stepsOfBracket(probe, outcome);
  return [{ request: probe, outcome }];
}

const MYSQL_WRITE_IN_READ_ONLY_SESSION = 1792;

/** True if a statement was declared as a read but tried to write. This tool's read-only session is meant to reject it, so MySQL is fine. */
export function isRefusedOnPurpose(request: ReadRequest, outcome: Outcome): boolean {
  const wasRejectedAsWrite = outcome.kind === 'unanswered' && outcome.errorNumber === MYSQL_WRITE_IN_READ_ONLY_SESSION;
  return wasRejectedAsWrite && request.effect === 'read';
}
