import type { Observation, Outcome } from '../../src/model/observation.js';
import type { Edit, Where } from './edits.js';

function delayedOutcome(outcome: Outcome, ms: number): Outcome {
  if (outcome.kind !== 'answered') return outcome;
  const { answer } = outcome;
  if (answer.kind === 'http') return { ...outcome, answer: { ...answer, headersMs: answer.headersMs + ms } };
  if (answer.kind !== 'sql') return outcome;
  return { ...outcome, answer: { ...answer, tookMs: (answer.tookMs ?? 0) + ms } };
}

/** Makes the selected probes take longer. */
export const laterBy =
  (where: Where, ms: number | ((stored: Observation) => number)): Edit =>
  (stored) => {
    if (!where(stored.question, stored)) return undefined;
    const addedMs = typeof ms === 'number' ? ms : ms(stored);
    return { outcome: delayedOutcome(stored.outcome, addedMs), durationMs: stored.durationMs + addedMs };
  };

/** Makes each login to MySQL take longer. */
export const loginsLaterBy =
  (ms: number): Edit =>
  ({ outcome }) => {
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql' || outcome.answer.connectMs === undefined) return undefined;
    return { outcome: { ...outcome, answer: { ...outcome.answer, connectMs: outcome.answer.connectMs + ms } } };
  };

/** Adds a round trip to the selected probes, and those of a handshake to each that demands a new HTTP connection. */
export const fromAfar = (where: Where, roundTripMs: number, handshakeTrips = 1): Edit =>
  laterBy(where, ({ question }) => roundTripMs * (question.kind === 'http' && question.fresh === true ? 1 + handshakeTrips : 1));
