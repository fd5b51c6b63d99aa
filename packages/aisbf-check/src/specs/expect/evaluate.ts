import type { Contract } from '../../contracts/contract.js';
import { interpretResponse } from '../../contracts/reading.js';
import { orSlowPattern, SlowPatternError } from '../../contracts/user-pattern.js';
import type { Response } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { Expected } from '../../model/spec.js';
import { fillExpression, fillMatcher, type Variables } from '../variables.js';
import { evaluateCompletion } from './chat-assertions.js';
import { type Evaluation, evaluateTime, undecided, withConditions } from './mismatch.js';
import { evaluateBody, evaluateHeader } from './response-assertions.js';
import { alignWithRows } from './sql-literals.js';
import { evaluateStatusOf } from './status.js';
import { unmetConditions } from './unmet-conditions.js';

export interface Observed {
  readonly request: ProbeRequest;
  readonly response: Response;
  readonly durationMs: number;
  readonly variables: Variables;
  /** The shipped schemas of the cluster's release. */
  readonly schemas: Contract['schemas'];
  /** The providers that the route of a chat may send the prompt to, if a node lists them. */
  readonly members?: readonly string[] | undefined;
  /** The providers that may have written the completion of a chat. */
  readonly responders?: readonly string[] | undefined;
}

/** An expectation that one response decides. */
export type ExpectedOfResponse = Exclude<Expected, { kind: 'sameOnAllNodes' | 'sameAsRows' }>;

export const isOfResponse = <T extends Expected>(expected: T): expected is T & ExpectedOfResponse =>
  expected.kind !== 'sameOnAllNodes' && expected.kind !== 'sameAsRows';

const NOT_HTTP = undecided('the step has no HTTP response');

/** A kind of expectation without a case here does not compile. */
function evaluateByKind(expected: ExpectedOfResponse, observed: Observed): Evaluation {
  const { request, response, durationMs, variables } = observed;
  const reading = interpretResponse(request, { kind: 'answered', answer: response });
  const exchange = request.kind === 'http' && response.kind === 'http' ? { request, http: response, reading } : undefined;
  switch (expected.kind) {
    case 'maxLatencyMs':
      return evaluateTime('a response', durationMs, expected.limit);
    case 'status':
    case 'refused':
      return exchange ? evaluateStatusOf(expected, exchange) : NOT_HTTP;
    case 'header':
      return exchange ? evaluateHeader(exchange.http, expected.name, fillMatcher(expected.matcher, variables)) : NOT_HTTP;
    case 'json':
    case 'rows': {
      if (response.kind !== 'sql') return evaluateBody(observed, expected);
      const expression = expected.kind === 'json' ? fillExpression(expected.expression, variables) : '@';
      const aligned = alignWithRows(response, expression, fillMatcher(expected.matcher, variables));
      const filled = { ...expected, expression, matcher: aligned.matcher };
      return evaluateBody({ ...observed, response: aligned.response, variables: {} }, filled);
    }
    case 'body':
    case 'keys':
    case 'ttl':
    case 'schema':
    case 'shippedSchema':
      return evaluateBody(observed, expected);
    case 'content':
    case 'contentSchema':
    case 'contentJson':
    case 'toolCall':
    case 'forbiddenToolCall':
    case 'noOtherToolCall':
    case 'finishReason':
    case 'noToolCall':
    case 'answerableCalls':
    case 'answeredBy':
    case 'servedBy':
    case 'maxFirstTokenMs':
    case 'maxTokens':
      return exchange ? evaluateCompletion({ ...observed, ...exchange, meaning: reading.meaning }, expected) : NOT_HTTP;
  }
}

function evaluateWithConditions(expected: ExpectedOfResponse, observed: Observed): Evaluation {
  const evaluation = evaluateByKind(expected, observed);
  if (evaluation.kind !== 'mismatch' || !('matcher' in expected)) return evaluation;
  const conditions = unmetConditions(expected.matcher, (matcher) => evaluateByKind({ ...expected, matcher }, observed));
  return withConditions(evaluation, conditions);
}

/** A pure function whose result is plain JSON. */
export function evaluate(expected: ExpectedOfResponse, observed: Observed): Evaluation {
  const evaluation = orSlowPattern(() => evaluateWithConditions(expected, observed));
  return evaluation instanceof SlowPatternError ? undecided(evaluation.message, 'slow-pattern') : evaluation;
}
