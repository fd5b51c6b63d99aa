import { isString } from 'es-toolkit';
import { decodedBodies } from '../../contracts/body-texts.js';
import { jsonIn } from '../../contracts/captured-value.js';
import type { Contract } from '../../contracts/contract.js';
import { describeResponseBody } from '../../contracts/http-response.js';
import { toJson } from '../../engine/json.js';
import { didYouMean } from '../../model/did-you-mean.js';
import type { HttpResponse, Response } from '../../model/observation.js';
import type { ExpectedOf, Matcher } from '../../model/spec.js';
import { selectionName } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { DROPPED_HEADERS } from '../../record/redact.js';
import { fillExpression, fillMatcher, type Variables } from '../variables.js';
import { conditionsOf, isNumeric, levelsOf, testMatcher } from './matchers.js';
import { withAdviceOnExpression, withAdviceOnSchema } from './meant-for-reply.js';
import { type Evaluation, evaluateMatcher, MET, metWithWarning, mismatch, undecided, withConditions } from './mismatch.js';
import { evaluateSchema } from './schema-assertion.js';
import { describeExpected, evaluateSelected, statesExistence } from './selected-value.js';
import { lengthOf } from './values.js';

interface ResponseToEvaluate {
  readonly response: Response;
  readonly variables: Variables;
  readonly schemas: Contract['schemas'];
}

type ExpectedOfBody = ExpectedOf<'json' | 'body' | 'rows' | 'keys' | 'ttl' | 'schema' | 'shippedSchema'>;

const TRUNCATED = undecided('the response is too long to be recorded in full', 'body-truncated');

const isTruncated = (response: Response): boolean => 'truncated' in response && response.truncated === true;

export const describeNonJson = (response: Response): string =>
  response.kind === 'http' ? `a body that is not JSON (${describeResponseBody(response)})` : 'no value';

export function evaluateHeader({ headers }: HttpResponse, name: string, matcher: Matcher): Evaluation {
  if (DROPPED_HEADERS.has(name)) return undecided(`the header ${name} carries credentials, so it is never recorded`);
  const text = Object.hasOwn(headers, name) ? headers[name] : undefined;
  if (text !== undefined) {
    const comparesAsNumber = isNumeric(matcher) && /^-?[\d.]+$/.test(text);
    return evaluateMatcher(`header ${name}`, { value: comparesAsNumber ? Number(text) : text, exists: true }, matcher);
  }
  // A missing header is tested as null. Some conditions, such as `contains`, do not apply to null. Then only a lone `not` holds.
  const { holds = conditionsOf(matcher).join() === 'not', wording } = testMatcher(matcher, { value: null, exists: false });
  const suggestion = didYouMean(name, Object.keys(headers));
  if (!holds) return mismatch(`header ${name} ${wording}`, `no such header${suggestion}`);
  if (statesExistence(matcher) || (matcher.not === undefined && suggestion === '')) return MET;
  return metWithWarning(`there is no header ${name}${suggestion}, so this tests nothing. If absence is meant, write exists: false`);
}

function evaluateExpression({ response, variables }: ResponseToEvaluate, template: string, matcher: Matcher): Evaluation {
  const expression = fillExpression(template, variables);
  const json = jsonIn(response);
  if (json === undefined) return mismatch(describeExpected(selectionName(expression), matcher), describeNonJson(response));
  const body = toJson(json);
  return withAdviceOnExpression(evaluateSelected(selectionName(expression), expression, body, matcher), expression, body);
}

const TTL = { eternal: -1, missing: -2 } as const;

/** Redis reports a missing and an eternal key as negative times, which would be below every upper limit. */
function evaluateTtl(value: Json, matcher: Matcher): Evaluation {
  const exists = value !== TTL.missing;
  const evaluation = evaluateMatcher('the ttl', { value, exists }, matcher);
  if (exists && value !== TTL.eternal) return evaluation;
  const received = exists
    ? 'a key that never expires (if that is meant, write ttl: -1)'
    : 'no such key (if that is meant, write exists: false)';
  if (evaluation.kind === 'mismatch') return { ...evaluation, received };
  if (!exists && statesExistence(matcher)) return evaluation;
  const limits = levelsOf(matcher)
    .flatMap(({ min, max }) => [min, max])
    .filter((limit) => limit !== undefined);
  if (limits.length > 0 && limits.every((limit) => limit >= 0)) return mismatch(describeExpected('the ttl', matcher), received);
  return !exists && matcher.not !== undefined ? metWithWarning(`the ttl tests nothing, because there is ${received}`) : evaluation;
}

const placeOf = (path: readonly PropertyKey[]): string => path.join('.') || 'the body';

function evaluateShippedSchema({ schemas, response }: ResponseToEvaluate, name: string): Evaluation {
  const schema = schemas[name];
  if (schema === undefined) return undecided(`this release has no schema ${name}`);
  const issues = schema.safeParse(jsonIn(response)).error?.issues ?? [];
  const [issue] = issues;
  if (issue === undefined) return MET;
  const fields = issues.map(({ path }) => placeOf(path.filter(isString)));
  return withConditions(mismatch(`a body that fits the schema ${name}`, `${placeOf(issue.path)}: ${issue.message}`), fields);
}

function evaluateReceivedPart(input: ResponseToEvaluate, expected: ExpectedOfBody): Evaluation {
  const { response, variables } = input;
  const json = jsonIn(response);
  switch (expected.kind) {
    case 'json':
      return evaluateExpression(input, expected.expression, fillMatcher(expected.matcher, variables));
    case 'body': {
      const value = response.kind === 'http' ? response.body : '';
      const decoded = response.kind === 'http' ? decodedBodies(response) : [];
      return evaluateMatcher(
        'the body',
        { value, exists: value !== '', isFreeText: true, decoded },
        fillMatcher(expected.matcher, variables),
      );
    }
    case 'rows':
    case 'keys': {
      const value = toJson(json);
      return evaluateMatcher(`the ${expected.kind}`, { value, exists: lengthOf(value) !== 0 }, fillMatcher(expected.matcher, variables));
    }
    case 'ttl':
      return evaluateTtl(toJson(json), fillMatcher(expected.matcher, variables));
    case 'schema': {
      if (json === undefined) return withConditions(mismatch('a JSON body', describeNonJson(response)), ['is JSON']);
      const body = toJson(json);
      return withAdviceOnSchema(evaluateSchema('a body', body, expected.schema), expected.schema, body);
    }
    case 'shippedSchema':
      return json === undefined
        ? withConditions(mismatch('a JSON body', describeNonJson(response)), ['is JSON'])
        : evaluateShippedSchema(input, expected.name);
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
