import { errorTextIn, innermostMessage } from '../../contracts/error-message.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { describeResponseBody } from '../../contracts/http-response.js';
import { REJECTIONS } from '../../engine/chat/judge-chat.js';
import type { ExpectedOf, SourceLocation, SpecStep } from '../../model/spec.js';
import { matchesStatus } from '../../model/status-pattern.js';
import type { SpecResult } from '../call-result.js';
import { MET, type Met, type Mismatch, mismatch } from './mismatch.js';

type HttpExchange = Pick<ExchangeWithResponse, 'request' | 'http' | 'reading'>;

export interface StatusMismatch {
  readonly mismatch: Mismatch;
  readonly code: SpecResult['code'];
  readonly at: SourceLocation;
}

function describeResponse({ http, reading }: HttpExchange): string {
  const message = http.status < 400 ? reading.words : innermostMessage(errorTextIn(reading));
  return message === '' ? String(http.status) : `${http.status}: ${message}`;
}

function resultCodeOf({ http: { status }, reading }: HttpExchange): SpecResult['code'] {
  if (reading.refusal !== undefined) return 'refused';
  if (status === 429) return 'rate-limited';
  return status >= 500 || reading.isFromGateway ? 'unexpected-status' : 'unmet-expectation';
}

function isRefusal({ http: { status }, reading }: HttpExchange): boolean {
  if (status === 401 || status === 403) return true;
  return status >= 400 && REJECTIONS.includes(reading.meaning.code);
}

export function evaluateStatusOf(assertion: ExpectedOf<'status' | 'refused'>, exchange: HttpExchange): Met | Mismatch {
  const { http, request, reading } = exchange;
  const isCompletion = request.chat !== undefined && reading.meaning.code === 'completed';
  const received = isCompletion ? `${http.status} with a chat reply` : describeResponse(exchange);
  if (assertion.kind === 'refused') return isRefusal(exchange) ? MET : mismatch('a refusal', received);
  if (matchesStatus(http.status, assertion.accepted)) return MET;
  return mismatch(`status ${assertion.accepted.join(' or ')}`, received);
}

/** Detects a failure behind an accepted status. A node can send 200 although all providers failed, a stream broke off, or the completion is empty. */
export function incompleteResponse({ http, request, reading: { meaning } }: HttpExchange): Mismatch | undefined {
  if (http.incomplete === true || http.undecodable === true) return mismatch('a whole response', describeResponseBody(http));
  if (request.chat === undefined || !matchesStatus(http.status, ['2xx'])) return undefined;
  if (meaning.code !== 'completed')
    return mismatch('a chat reply', `${http.status}: ${innermostMessage(meaning.lastError ?? meaning.detail)}`);
  const isStream = http.headers['content-type']?.startsWith('text/event-stream') === true;
  return request.chat.stream === true && !isStream ? mismatch('a stream', describeResponseBody(http)) : undefined;
}

/** A step with neither `status` nor `refused` must return 2xx. */
export function evaluateStatus(step: SpecStep, exchange: HttpExchange): StatusMismatch | undefined {
  const declared = step.expect.filter((expected) => expected.kind === 'status' || expected.kind === 'refused');
  const assertions: typeof declared = declared.length > 0 ? declared : [{ kind: 'status', accepted: ['2xx'], at: step.at }];
  for (const assertion of assertions) {
    const found = evaluateStatusOf(assertion, exchange);
    if (found.kind === 'mismatch') return { mismatch: found, code: resultCodeOf(exchange), at: assertion.at };
  }
  const incomplete = incompleteResponse(exchange);
  return incomplete && { mismatch: incomplete, code: 'garbage', at: step.at };
}

/** Returns true if a step expects a 5xx or 429 status, which may mean that a provider fails. */
export function expectsProviderError({ expect }: SpecStep): boolean {
  const statuses = expect.flatMap((expected) => (expected.kind === 'status' ? expected.accepted : []));
  return statuses.some((status) => String(status).startsWith('5') || status === 429);
}
