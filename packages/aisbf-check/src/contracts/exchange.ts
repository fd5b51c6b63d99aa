import type { ErrorClass, HttpResponse, Observation } from '../model/observation.js';
import { type Component, pathOf } from '../model/path.js';
import type { HttpRequest, ProbeRequest } from '../model/probe-request.js';
import { httpResponseOf } from './http-response.js';
import { interpretResponse, type ResponseReading } from './reading.js';

/** One request with its response, its timing and the components that it passed through. */
export interface Exchange<Request extends ProbeRequest = HttpRequest> {
  readonly request: Request;
  /** It is undefined if no HTTP response arrived. */
  readonly http: HttpResponse | undefined;
  /** The error class, if the request failed without a response. */
  readonly lost: ErrorClass | undefined;
  /** When the request started and ended, in milliseconds since the run began. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly tookMs: number;
  /** The share of `tookMs` that the way to the cluster costs. Only a check that has measured the distance sets it. */
  readonly distanceMs?: number;
  /** The components that the request passed through, such as the balancer and a node. */
  readonly path: readonly Component[];
  /** The interpretation of the response: who produced it, and what it says. */
  readonly reading: ResponseReading;
}

/** An exchange that has an HTTP response. */
export type ExchangeWithResponse<Request extends ProbeRequest = HttpRequest> = Exchange<Request> & { readonly http: HttpResponse };

export const hasResponse = <Request extends ProbeRequest>(exchange: Exchange<Request>): exchange is ExchangeWithResponse<Request> =>
  exchange.http !== undefined;

export function exchangeOf<Request extends ProbeRequest>(request: Request, observation: Observation): Exchange<Request> {
  const { outcome, atMs, durationMs } = observation;
  const http = httpResponseOf(observation);
  return {
    request,
    http,
    lost: outcome.kind === 'unanswered' ? outcome.class : undefined,
    fromMs: atMs,
    toMs: atMs + durationMs,
    tookMs: durationMs,
    path: pathOf(request, http),
    reading: interpretResponse(request, outcome),
  };
}

export const httpExchanges = (observations: Iterable<Observation>): readonly Exchange[] =>
  [...observations].flatMap((observation) => {
    const { question, outcome } = observation;
    const wasSent = outcome.kind !== 'withheld';
    return question.kind === 'http' && wasSent ? [exchangeOf(question, observation)] : [];
  });

/**
 * Whether a gateway (a balancer or proxy) deliberately responds to all these requests in place of a node. The responses must share one
 * status. A 5xx or 429 does not count, because it shows a failure or a rate limit.
 */
export function areInterceptedByGateway(exchanges: readonly Exchange[]): boolean {
  const statuses = new Set(exchanges.map(({ reading }) => reading.status));
  if (statuses.size !== 1) return false;
  const [status = 0] = statuses;
  const isFailureOrRateLimit = status >= 500 || status === 429;
  return !isFailureOrRateLimit && exchanges.every(({ reading }) => reading.isFromGateway);
}
