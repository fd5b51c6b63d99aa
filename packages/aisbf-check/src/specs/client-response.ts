import { interpretResponse } from '../contracts/reading.js';
import type { HttpResponse } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';
import type { Expected } from '../model/spec.js';
import { evaluate, isOfResponse } from './expect/evaluate.js';
import { evaluateStatusOf, incompleteResponse } from './expect/status.js';
import { unassembledStream } from './expect/stream.js';

/** Describes the response that a spec of one request expects. */
export interface ExpectedResponse {
  /** Only a chat has this field. Its response must be a completion or a whole stream. */
  readonly chat?: 'plain' | 'stream' | undefined;
  readonly expect: readonly Expected[];
}

export interface ClientResponse extends Pick<HttpResponse, 'status' | 'headers' | 'body' | 'headersMs' | 'arrivalsMs'> {
  readonly durationMs: number;
}

export type ResponseFailure = 'wrong-status' | 'wrong-content' | 'too-slow';

const requestFor = ({ chat }: ExpectedResponse): HttpRequest => ({
  kind: 'http',
  key: 'client',
  effect: 'spends',
  factors: {},
  to: { kind: 'balancer' },
  bearer: { kind: 'none' },
  method: 'POST',
  path: '/',
  ...(chat && { chat: { kind: 'direct', providers: [], ...(chat === 'stream' && { stream: true }) } }),
});

/** Evaluates a response that another client than the runner received. An expectation that the response cannot decide counts as met. */
export function failureOfResponse(expected: ExpectedResponse, { durationMs, ...received }: ClientResponse): ResponseFailure | undefined {
  const request = requestFor(expected);
  const response: HttpResponse = { kind: 'http', truncated: false, ...received };
  const exchange = { request, http: response, reading: interpretResponse(request, { kind: 'answered', answer: response }) };
  const declared = expected.expect.filter((one) => one.kind === 'status' || one.kind === 'refused');
  const statuses: typeof declared = declared.length > 0 ? declared : [{ kind: 'status', accepted: ['2xx'] }];
  if (statuses.some((one) => evaluateStatusOf(one, exchange).kind === 'mismatch')) return 'wrong-status';
  if ((incompleteResponse(exchange) ?? unassembledStream(exchange)) !== undefined) return 'wrong-content';
  const observed = { request, response, durationMs, variables: { lbraces: '{{' }, schemas: {} };
  const mismatches = expected.expect
    .filter(isOfResponse)
    .map((one) => evaluate(one, observed))
    .filter((evaluation) => evaluation.kind === 'mismatch');
  if (mismatches.length === 0) return undefined;
  return mismatches.every(({ late }) => late !== undefined) ? 'too-slow' : 'wrong-content';
}
