import { REJECTIONS } from '../../checks/scenarios/chat-result.js';
import type { Responded } from '../../contracts/exchange.js';
import { describeResponseBody } from '../../contracts/http-response.js';
import type { Assertion, SourceLocation, SpecStep } from '../../model/spec.js';
import { matchesStatus } from '../../model/status-pattern.js';
import type { SpecResult } from '../call-result.js';
import { type Mismatch, mismatch } from './mismatch.js';

export interface StatusMismatch {
  readonly mismatch: Mismatch;
  readonly code: SpecResult['code'];
  readonly at: SourceLocation;
}

const describeResponse = ({ http, reading: { words } }: Responded): string =>
  words === '' ? String(http.status) : `${http.status}: ${words}`;

function codeOf({ http: { status }, reading }: Responded): SpecResult['code'] {
  if (reading.refusal !== undefined) return 'refused';
  if (status === 429) return 'rate-limited';
  return status >= 500 || reading.isFromGateway ? 'unexpected-status' : 'unmet-expectation';
}

function isRefusal({ http: { status }, reading }: Responded): boolean {
  return status === 401 || status === 403 || (status >= 400 && !reading.isFromGateway && REJECTIONS.includes(reading.meaning.code));
}

function mismatchOf(assertion: Assertion, exchange: Responded): Mismatch | undefined {
  const { http, request, reading } = exchange;
  const received =
    request.chat !== undefined && reading.meaning.code === 'completed' ? `${http.status} with a completion` : describeResponse(exchange);
  if (assertion.kind === 'refused') return isRefusal(exchange) ? undefined : mismatch('a refusal', received);
  if (assertion.kind !== 'status' || matchesStatus(http.status, assertion.accepted)) return undefined;
  return mismatch(`status ${assertion.accepted.join(' or ')}`, received);
}

/** A node can send 200 and then an error: a rotation whose members all failed, a stream that breaks off, an empty completion. */
function incompleteResponse({ http, request, reading: { meaning } }: Responded): Mismatch | undefined {
  if (http.incomplete === true || http.undecodable === true) return mismatch('a whole response', describeResponseBody(http));
  if (request.chat === undefined || !matchesStatus(http.status, ['2xx'])) return undefined;
  if (meaning.code !== 'completed') return mismatch('a completion', `${http.status}: ${meaning.detail}`);
  const isStream = http.headers['content-type']?.startsWith('text/event-stream') === true;
  return request.chat.stream === true && !isStream ? mismatch('a stream', describeResponseBody(http)) : undefined;
}

/** Evaluates the `status` and `refused` expectations of a spec's step. A step with neither must return 2xx. Returns undefined if they are met. */
export function evaluateStatus(step: SpecStep, exchange: Responded): StatusMismatch | undefined {
  const declared = step.expect.filter(({ kind }) => kind === 'status' || kind === 'refused');
  const assertions: readonly Assertion[] = declared.length > 0 ? declared : [{ kind: 'status', accepted: ['2xx'], at: step.at }];
  for (const assertion of assertions) {
    const found = mismatchOf(assertion, exchange);
    if (found !== undefined) return { mismatch: found, code: codeOf(exchange), at: assertion.at };
  }
  const incomplete = incompleteResponse(exchange);
  return incomplete && { mismatch: incomplete, code: 'garbage', at: step.at };
}

/** Returns true if a step expects a 5xx or 429 status, which may mean that a provider fails. */
export const expectsProviderError = ({ expect }: SpecStep): boolean =>
  expect.some(
    (expected) => expected.kind === 'status' && expected.accepted.some((status) => String(status).startsWith('5') || status === 429),
  );
