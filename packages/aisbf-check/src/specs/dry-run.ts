import { mapValues, pickBy } from 'es-toolkit';
import { isJsonObject } from '../model/json-value.js';
import type { HttpResponse } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';
import type { Assertion, Capture, Spec, SpecStep } from '../model/spec.js';
import type { Json } from '../model/test-result.js';
import { capturesOf } from './before-redaction.js';
import { evaluate, isOfResponse } from './expect/evaluate.js';
import { withToolResults } from './send/tool-results.js';
import { fillJson, fillMatcher, fillText, type Variables, variablesIn } from './variables.js';

export interface DryRunStep {
  /** The step, with the captures of earlier steps filled into its expectations. */
  readonly step: SpecStep;
  readonly body: Json | undefined;
  readonly unmet: readonly (Assertion | Capture)[];
}

const REQUEST: HttpRequest = {
  kind: 'http',
  key: 'dry run',
  effect: 'spends',
  factors: {},
  to: { kind: 'balancer' },
  bearer: { kind: 'none' },
  method: 'POST',
  path: '/',
};

const responseWith = (body: object): HttpResponse => ({
  kind: 'http',
  status: 200,
  truncated: false,
  headersMs: 0,
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(body),
});

function bodyOf({ action, effect }: SpecStep): Json | undefined {
  if (action.kind === 'chat') return { ...action.fields, model: action.model };
  return action.kind === 'request' && effect === 'spends' && action.body?.kind === 'json' ? action.body.value : undefined;
}

function fillAssertion(assertion: Assertion, variables: Variables): Assertion {
  if ('matcher' in assertion) return { ...assertion, matcher: fillMatcher(assertion.matcher, variables) };
  if (assertion.kind !== 'toolCall') return assertion;
  const filledArguments = mapValues(assertion.arguments ?? {}, (matcher) => fillMatcher(matcher, variables));
  return { ...assertion, name: fillText(assertion.name, variables), arguments: filledArguments };
}

/**
 * Evaluates the inference steps of a spec without sending them. A lab learns from it whether the responses that it made up will do.
 * @param respond returns the body of the response to the body of a request, or undefined to skip the step
 */
export function dryRunSpec({ steps }: Spec, respond: (body: Json) => object | undefined): readonly DryRunStep[] {
  const placeholders = Object.fromEntries(variablesIn(steps).map((name) => [name, `<${name}>`]));
  const known: Record<string, Json> = { lbraces: '{{' };
  return steps.map((written) => {
    const variables = { ...placeholders, ...known };
    const step = { ...written, expect: written.expect.map((assertion) => fillAssertion(assertion, known)) };
    const template = bodyOf(written);
    const filled = template === undefined ? undefined : fillJson(template, variables);
    const body = isJsonObject(filled) ? withToolResults(filled) : filled;
    const answer = body === undefined ? undefined : respond(body);
    if (answer === undefined) return { step, body, unmet: [] };
    const response = responseWith(answer);
    const observed = { request: { ...REQUEST, body }, response, durationMs: 0, variables, schemas: {} };
    const captured = capturesOf(written, response);
    Object.assign(
      known,
      pickBy(captured, (value) => value !== null),
    );
    const unmet = written.expect.filter((expected) => isOfResponse(expected) && evaluate(expected, observed).kind === 'mismatch');
    return { step, body, unmet: [...unmet, ...written.captures.filter(({ name }) => captured[name] === null)] };
  });
}
