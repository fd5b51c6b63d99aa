import { compact } from 'es-toolkit';
import { completionDetails } from '../../contracts/completion-details.js';
import { exchangeOf, hasResponse } from '../../contracts/exchange.js';
import { bodyBytes } from '../../contracts/http-response.js';
import type { CheckContext } from '../../engine/check.js';
import { plural } from '../../judge/result-queries.js';
import type { Observation } from '../../model/observation.js';
import type { Spec } from '../../model/spec.js';
import type { TestResult } from '../../model/test-result.js';
import { conditionText } from '../../specs/expect/condition-text.js';
import { type Mismatch, mismatch } from '../../specs/expect/mismatch.js';
import { evaluateStatus } from '../../specs/expect/status.js';
import { missingResponse } from '../../specs/missing-response.js';
import { TEXT_REMOVED } from './public-facts.js';

/** @param observation has only shareable fields */
export function describeShareableResponse(observation: Observation | undefined): string {
  if (observation?.outcome.kind !== 'answered') return 'no response';
  const { question, outcome } = observation;
  const { answer } = outcome;
  if (answer.kind === 'sql') return `${TEXT_REMOVED} (${plural(answer.rows.length, 'row')})`;
  if (answer.kind !== 'http') return TEXT_REMOVED;
  const { toolCalls, finishReason } = completionDetails(answer);
  const { code, servedBy, totalTokens } = exchangeOf(question, observation).reading.meaning;
  const fields = [
    `status ${answer.status}`,
    plural(bodyBytes(answer), 'byte'),
    totalTokens && plural(totalTokens, 'token'),
    toolCalls.length > 0 && plural(toolCalls.length, 'tool call'),
    finishReason && `finish reason ${finishReason}`,
    code === 'completed' && servedBy && `from ${servedBy}`,
  ];
  return `${TEXT_REMOVED} (${compact(fields).join(', ')})`;
}

/** Words the failure of a spec from the line that failed, and from the shareable fields of the deciding response. */
export function shareableMismatch(ctx: CheckContext, spec: Spec, { data }: TestResult, observation: Observation | undefined): Mismatch {
  const isHere = ({ at }: Pick<Spec, 'at'>): boolean => at.line === data['line'] && at.column === data['column'];
  const steps = [...spec.steps, ...spec.cleanup];
  const conditions = steps.flatMap(({ expect, captures }) => [...expect, ...captures]);
  const condition = conditions.find(isHere);
  const step = steps.find((one) => [one, ...one.expect, ...one.captures].some(isHere));
  if (step !== undefined && observation !== undefined) {
    if (observation.outcome.kind === 'unanswered') return missingResponse(ctx, step, observation);
    const exchange = observation.question.kind === 'http' ? exchangeOf(observation.question, observation) : undefined;
    const wrongStatus = exchange !== undefined && hasResponse(exchange) ? evaluateStatus(step, exchange) : undefined;
    if (wrongStatus !== undefined && isHere(wrongStatus)) return wrongStatus.mismatch;
  }
  const received = typeof data['ms'] === 'number' ? `it after ${Math.round(data['ms'])} ms` : describeShareableResponse(observation);
  return mismatch(condition === undefined ? 'a usable response' : conditionText(condition), received);
}
