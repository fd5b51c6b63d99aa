import type { Outcome } from '../../../model/observation.js';
import type { ProbeRequest } from '../../../model/probe-request.js';

/** A provider may list thousands of models. The run only needs to know that it has listed them. */
export function withoutListedModels(request: ProbeRequest, outcome: Outcome): Outcome {
  if (request.kind !== 'http' || request.listsProvider === undefined) return outcome;
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http' || outcome.answer.status !== 200) return outcome;
  return { ...outcome, answer: { ...outcome.answer, body: '[]' } };
}
