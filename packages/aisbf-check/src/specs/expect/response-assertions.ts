import { jsonIn } from '../../contracts/captured-value.js';
import type { Contract } from '../../contracts/contract.js';
import { describeResponseBody } from '../../contracts/http-response.js';
import { applyExpression } from '../../engine/jmespath.js';
import { toJson } from '../../engine/json.js';
import type { HttpResponse, Response } from '../../model/observation.js';
import type { ExpectedOf, JsonSchema, Matcher } from '../../model/spec.js';
import { DROPPED_HEADERS } from '../../record/redact.js';
import { compileJsonSchema } from '../json-schema.js';
import { fillExpression, fillMatcher, type Variables } from '../variables.js';
import { describeMatcher, isNumeric, meetsMatcher, quote } from './matchers.js';
import { type Evaluation, evaluateMatcher, MET, mismatch, undecided } from './mismatch.js';

interface ResponseToEvaluate {
  readonly response: Response;
  readonly variables: Variables;
  readonly schemas: Contract['schemas'];
}

type ExpectedOfBody = ExpectedOf<'json' | 'body' | 'rows' | 'keys' | 'ttl' | 'schema' | 'shippedSchema'>;

const TRUNCATED = undecided('the response is too long to be recorded in full', 'body-truncated');

const isTruncated = (response: Response): boolean => 'truncated' in response && response.truncated === true;

const describeNonJson = (response: Response): string =>
  response.kind === 'http' ? `a body that is not JSON (${describeResponseBody(response)})` : 'no value';

export function evaluateHeader({ headers }: HttpResponse, name: string, matcher: Matcher): Evaluation {
  if (DROPPED_HEADERS.has(name)) return undecided(`the header ${name} carries credentials, so it is never recorded`);
  const text = Object.hasOwn(headers, name) ? headers[name] : undefined;
  if (text !== undefined) {
    const comparesAsNumber = isNumeric(matcher) && /^-?[\d.]+$/.test(text);
    return evaluateMatcher(`header ${name}`, comparesAsNumber ? Number(text) : text, matcher);
  }
  // A missing header is tested as null. Some conditions, such as `contains`, do not apply to null. Then only a lone `not` passes.
  const onlyForbids = matcher.not !== undefined && Object.keys(matcher).length === 1;
  const isMet = meetsMatcher(null, matcher) ?? onlyForbids;
  return isMet ? MET : mismatch(`header ${name} ${describeMatcher(matcher)}`, 'no such header');
}

/** Applies a JMESPath expression to the response, and tests the selected value. */
function evaluateExpression({ response, variables }: ResponseToEvaluate, template: string, matcher: Matcher): Evaluation {
  const expression = fillExpression(template, variables);
  const json = jsonIn(response);
  const expected = (): string => `${expression} ${describeMatcher(matcher)}`;
  if (json === undefined) return mismatch(expected(), describeNonJson(response));
  const projection = applyExpression(expression, json);
  if ('value' in projection) return evaluateMatcher(expression, projection.value, matcher);
  return mismatch(expected(), `a response that it does not apply to (${projection.error}): ${quote(toJson(json))}`);
}

/** @param label names the value in the message, such as `a body` */
export function evaluateSchema(label: string, value: unknown, schema: JsonSchema): Evaluation {
  const [violation] = compileJsonSchema(schema)(value);
  if (violation === undefined) return MET;
  return mismatch(`${label} that fits the schema`, `${quote(toJson(value))} (${violation.path || 'it'} ${violation.message})`);
}

/** Validates the body against a schema that aisbf-check ships for the tested AISBF release. */
function evaluateShippedSchema({ schemas, response }: ResponseToEvaluate, name: string): Evaluation {
  const schema = schemas[name];
  if (schema === undefined) return undecided(`this release has no schema ${name}`);
  const [issue] = schema.safeParse(jsonIn(response)).error?.issues ?? [];
  if (issue === undefined) return MET;
  return mismatch(`a body that fits the schema ${name}`, `${issue.path.join('.') || 'the body'}: ${issue.message}`);
}

function evaluateReceivedPart(input: ResponseToEvaluate, expected: ExpectedOfBody): Evaluation {
  const { response, variables } = input;
  const json = jsonIn(response);
  switch (expected.kind) {
    case 'json':
      return evaluateExpression(input, expected.expression, fillMatcher(expected.matcher, variables));
    case 'body':
      return evaluateMatcher('the body', response.kind === 'http' ? response.body : null, fillMatcher(expected.matcher, variables));
    case 'rows':
    case 'keys':
    case 'ttl':
      return evaluateMatcher(`the ${expected.kind}`, toJson(json), fillMatcher(expected.matcher, variables));
    case 'schema':
      return json === undefined ? mismatch('a JSON body', describeNonJson(response)) : evaluateSchema('a body', json, expected.schema);
    case 'shippedSchema':
      return json === undefined ? mismatch('a JSON body', describeNonJson(response)) : evaluateShippedSchema(input, expected.name);
  }
}

/** Returns true if finding more Redis keys cannot break a match. That is so only for the conditions `contains` and `length: { min }`. */
function holdsForMoreKeys({ contains, length = {}, ...otherConditions }: Matcher): boolean {
  return Object.keys(otherConditions).length === 0 && Object.keys(length).every((condition) => condition === 'min');
}

export function evaluateBody(input: ResponseToEvaluate, expected: ExpectedOfBody): Evaluation {
  const { response } = input;
  const evaluation = evaluateReceivedPart(input, expected);
  if (!isTruncated(response)) return evaluation;
  const isProvenByPartialScan = expected.kind === 'keys' && evaluation.kind === 'met' && holdsForMoreKeys(expected.matcher);
  if (isProvenByPartialScan) return MET;
  return response.kind === 'redis' ? undecided('the scan stopped at limits.maxScannedKeys', 'sweep-truncated') : TRUNCATED;
}
