import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { parseJson } from '../../model/json-text.js';
import type { Observation, Outcome, Response } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';

export interface AllureAttachment {
  readonly name: string;
  readonly type: string;
  readonly content: string;
}

/** Answers that go with a test case that is not as it should be, the decisive ones first. */
const MAX_ANSWERS = 6;
/** Characters of one body: enough to see what it was; the run record has the rest. */
const MAX_BODY = 8_000;

const cut = (text: string): string =>
  text.length <= MAX_BODY ? text : `${text.slice(0, MAX_BODY)}… (${text.length - MAX_BODY} more characters in the run record)`;

function whom(request: ProbeRequest): string {
  if (request.kind === 'sql') return 'MySQL';
  if (request.kind === 'redis') return 'Redis';
  if (request.kind === 'bracket') return 'the stores, before and after';
  if (request.kind === 'convergence') return 'all nodes, change by change';
  if (request.to.kind === 'balancer') return 'the balancer';
  return request.to.kind === 'node' ? request.to.id : `neighbour ${request.to.name}`;
}

function what(request: ProbeRequest): string {
  switch (request.kind) {
    case 'http':
      return `${request.method} ${request.path}`;
    case 'sql':
      return 'query';
    case 'redis':
      return request.op.name;
    case 'tls':
      return 'TLS handshake';
    case 'bracket':
      return 'reads';
    case 'convergence':
      return 'convergence';
  }
}

function outcomeWords(outcome: Outcome): string {
  if (outcome.kind === 'withheld') return `not sent: ${outcome.because}`;
  if (outcome.kind === 'unanswered') return outcome.class;
  return outcome.answer.kind === 'http' ? String(outcome.answer.status) : 'answered';
}

/** A body that is JSON stands as JSON, so that the page can lay it out. */
function bodyOf(body: string): unknown {
  if (body.length > MAX_BODY) return cut(body);
  try {
    return parseJson(body);
  } catch {
    // Not JSON, which is nothing wrong with an answer by itself.
    return body;
  }
}

const responseView = (response: Response): unknown => (response.kind === 'http' ? { ...response, body: bodyOf(response.body) } : response);

function observationView({ question: request, outcome, attempt, at, durationMs }: Observation): unknown {
  return {
    question: request,
    outcome: outcome.kind === 'answered' ? { kind: outcome.kind, answer: responseView(outcome.answer) } : outcome,
    attempt,
    at,
    durationMs,
  };
}

function responseOf(observation: Observation): AllureAttachment {
  const { question: request, outcome } = observation;
  return {
    name: `${what(request)} of ${whom(request)}: ${outcomeWords(outcome)}`,
    type: 'application/json',
    content: JSON.stringify(observationView(observation), null, 2),
  };
}

/** The recorded answers that a test case was judged on: of a passed one the decisive one, of others the first few. */
export function responsesOf({ verdict }: JudgedCase, { seen }: RunView): readonly AllureAttachment[] {
  const observations = verdict.evidence.flatMap((key) => seen.get(key) ?? []);
  return observations.slice(0, verdict.status === 'pass' ? 1 : MAX_ANSWERS).map(responseOf);
}
