import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';

/** Stands in for a request that a stored record lacks, for example because another version made the record. */
export const notSentPlaceholder = (request: ProbeRequest): Observation => ({
  question: request,
  outcome: { kind: 'withheld', because: 'not-asked', detail: `${request.key} was not sent` },
  attempt: 0,
  round: 0,
  at: '',
  atMs: 0,
  durationMs: 0,
});
