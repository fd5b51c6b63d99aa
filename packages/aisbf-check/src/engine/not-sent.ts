import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';

/**
 * Returns a placeholder for a request that a stored run record lacks, for example because another version of the check made the record.
 * An observation pairs a request (`question`) with its outcome. The outcome `withheld` means that the request was not sent.
 */
export const notSentPlaceholder = (request: ProbeRequest): Observation => ({
  question: request,
  outcome: { kind: 'withheld', because: 'not-asked', detail: `${request.key} was not sent` },
  attempt: 0,
  round: 0,
  at: '',
  atMs: 0,
  durationMs: 0,
});
