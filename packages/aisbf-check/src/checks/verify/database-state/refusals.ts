import type { Responses } from '../../../engine/judging.js';
import type { ErrorClass, Outcome } from '../../../model/observation.js';
import type { ProbeRequest, SqlRequest } from '../../../model/probe-request.js';

/** A statement of the run that MySQL did not execute. */
interface Refusal {
  readonly outcome: Extract<Outcome, { kind: 'unanswered' }>;
  readonly request: ProbeRequest;
  readonly evidence: string;
  /** The statements that may have been refused. For a multi-step request (`bracket`), these are the writes of its setup. */
  readonly statements: readonly SqlRequest[];
}

function statementsOf(request: ProbeRequest): readonly SqlRequest[] {
  if (request.kind === 'sql') return [request];
  return request.kind === 'bracket' ? request.setup : [];
}

export function mysqlRequestsFailedWith(responses: Responses, errorClass: ErrorClass): readonly Refusal[] {
  const refusals: Refusal[] = [];
  for (const { question, outcome } of responses.all()) {
    if (outcome.kind !== 'unanswered' || outcome.class !== errorClass) continue;
    if (outcome.setting?.startsWith('mysql'))
      refusals.push({ outcome, request: question, evidence: question.key, statements: statementsOf(question) });
  }
  return refusals;
}
