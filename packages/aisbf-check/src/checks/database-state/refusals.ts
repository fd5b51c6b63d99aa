import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { ProbeRequest, SqlRequest } from '../../model/probe-request.js';
import type { Responses } from '../core/judging.js';

/** A statement of the run that MySQL did not execute. */
interface Refusal {
  readonly outcome: Extract<Outcome, { kind: 'unanswered' }>;
  readonly request: ProbeRequest;
  readonly evidence: string;
  /** The statements that may have been refused. For a multi-step probe (`bracket`), these are its setup writes. */
  readonly statements: readonly SqlRequest[];
}

function statementsOf(request: ProbeRequest): readonly SqlRequest[] {
  if (request.kind === 'sql') return [request];
  return request.kind === 'bracket' ? request.setup : [];
}

/** Returns the MySQL probes of all checks that failed with this error class. */
export function refusalsFor(responses: Responses, errorClass: ErrorClass): readonly Refusal[] {
  return [...responses.all()].flatMap(({ question: request, outcome }) =>
    outcome.kind === 'unanswered' && outcome.class === errorClass && outcome.setting?.startsWith('mysql') === true
      ? [{ outcome, request, evidence: request.key, statements: statementsOf(request) }]
      : [],
  );
}
