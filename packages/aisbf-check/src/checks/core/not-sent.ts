import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** Returns a placeholder observation for a probe that a record lacks, because it belongs to a later round or another version of the check. */
export const notSent = (request: ProbeRequest): Observation => ({
  question: request,
  outcome: { kind: 'withheld', because: 'not-asked', detail: `${request.key} was not sent` },
  attempt: 0,
  round: 0,
  at: '',
  atMs: 0,
  durationMs: 0,
});
