import { compact } from 'es-toolkit';
import { completionDetails } from '../contracts/completion-details.js';
import { exchangeOf, hasResponse } from '../contracts/exchange.js';
import { bodyBytes } from '../contracts/http-response.js';
import type { CheckContext } from '../engine/check.js';
import type { Observation } from '../model/observation.js';
import { plural } from '../model/plural.js';
import type { SourceLocation, Spec, SpecStep } from '../model/spec.js';
import type { TestResult } from '../model/test-result.js';
import { conditionText } from '../specs/expect/condition-text.js';
import { type Mismatch, mismatch } from '../specs/expect/mismatch.js';
import { evaluateStatus } from '../specs/expect/status.js';
import { missingResponse } from '../specs/missing-response.js';
import { TEXT_REMOVED } from './public-facts.js';

// An observation is one request (`question`) with its outcome. Those in this file have already lost the users' prompts and answers.

/**
 * Describes a response by its status and sizes, in place of its text.
 * @example `[text removed] (status 200, 412 bytes, finish reason stop)`, or `[text removed] (2 rows)` for an SQL step
 */
export function describeShareableResponse(observation: Observation | undefined): string {
  if (observation?.outcome.kind !== 'answered') return 'no response';
  const { answer: response } = observation.outcome;
  if (response.kind === 'sql') return `${TEXT_REMOVED} (${plural(response.rows.length, 'row')})`;
  if (response.kind !== 'http') return TEXT_REMOVED;
  const { toolCalls, finishReason } = completionDetails(response);
  const { code, servedBy, totalTokens } = exchangeOf(observation.question, observation).reading.meaning;
  const provider = code === 'completed' ? servedBy : undefined;
  const details = compact([
    `status ${response.status}`,
    plural(bodyBytes(response), 'byte'),
    totalTokens && plural(totalTokens, 'token'),
    toolCalls.length > 0 && plural(toolCalls.length, 'tool call'),
    finishReason && `finish reason ${finishReason}`,
    provider && `from ${provider}`,
  ]);
  return `${TEXT_REMOVED} (${details.join(', ')})`;
}

/** True for the step, expectation or capture at whose position in the spec file the test failed. */
type IsFailedLine = (part: { readonly at: SourceLocation }) => boolean;

/** The lines of a step that can fail: its expectations, and its captures, which read a value from the response. */
const conditionsOf = ({ expect, captures }: SpecStep) => [...expect, ...captures];

/** Describes a step whose response is missing, incomplete or of the wrong status. Any other failure gives undefined. */
function describeBadResponse(
  ctx: CheckContext,
  step: SpecStep,
  observation: Observation,
  isFailedLine: IsFailedLine,
): Mismatch | undefined {
  if (observation.outcome.kind === 'unanswered') return missingResponse(ctx, step, observation);
  if (observation.question.kind !== 'http') return undefined;
  const exchange = exchangeOf(observation.question, observation);
  if (!hasResponse(exchange)) return undefined;
  const wrongStatus = evaluateStatus(step, exchange);
  // This evaluates the step anew, so it counts only if it blames the line at which the test really failed.
  return wrongStatus !== undefined && isFailedLine(wrongStatus) ? wrongStatus.mismatch : undefined;
}

/**
 * Describes what a failed spec (a user's test) expected and what it got, without quoting the response. The result's `data` has the
 * position of the line that failed, and the expectation comes from that line.
 * @param observation the request and response that decided the result
 * @example expected `the content to contain "30 days"`, received `[text removed] (status 200, 412 bytes, finish reason stop)`
 */
export function shareableMismatch(ctx: CheckContext, spec: Spec, { data }: TestResult, observation: Observation | undefined): Mismatch {
  if (spec.isCommand)
    return mismatch(
      'the command to pass',
      observation === undefined ? 'a failure' : `a failure after ${describeShareableResponse(observation)}`,
    );
  const isFailedLine: IsFailedLine = ({ at }) => at.line === data['line'] && at.column === data['column'];
  const steps = [...spec.steps, ...spec.cleanup];
  const failedStep = steps.find((step) => isFailedLine(step) || conditionsOf(step).some(isFailedLine));
  if (failedStep !== undefined && observation !== undefined) {
    const failure = describeBadResponse(ctx, failedStep, observation, isFailedLine);
    if (failure !== undefined) return failure;
  }
  const failedCondition = steps.flatMap(conditionsOf).find(isFailedLine);
  // If no condition is at that position, the step as a whole failed.
  const expected = failedCondition === undefined ? 'a usable response' : conditionText(failedCondition);
  // A result has `ms` if a time limit was missed, as in `expected a response within 500 ms, got it after 730 ms`.
  const { ms } = data;
  return mismatch(expected, typeof ms === 'number' ? `it after ${Math.round(ms)} ms` : describeShareableResponse(observation));
}
