import type { ErrorClass, HttpResponse, Observation } from '../model/observation.js';
import { type Component, pathOf } from '../model/path.js';
import type { HttpRequest, ProbeRequest } from '../model/probe-request.js';
import { httpResponseOf } from './http-response.js';
import { type ResponseReading, readResponse } from './reading.js';

/** One request with its response, its timing and the components that it passed through. */
export interface Exchange<Request extends ProbeRequest = HttpRequest> {
  readonly request: Request;
  /** It is undefined if no HTTP response arrived. */
  readonly http: HttpResponse | undefined;
  /** The error class, if the request failed without a response. */
  readonly lost: ErrorClass | undefined;
  /** The start and end are in milliseconds since the run began. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly tookMs: number;
  readonly path: readonly Component[];
  readonly reading: ResponseReading;
}

/** An exchange that has an HTTP response. */
export type Responded<Request extends ProbeRequest = HttpRequest> = Exchange<Request> & { readonly http: HttpResponse };

export const hasResponse = <Request extends ProbeRequest>(exchange: Exchange<Request>): exchange is Responded<Request> =>
  exchange.http !== undefined;

/** Builds an exchange from an observation, the form in which the run record stores it. */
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
    reading: readResponse(request, outcome),
  };
}

/** Returns the exchanges of the HTTP requests that were actually sent. */
export const httpExchanges = (observations: Iterable<Observation>): readonly Exchange[] =>
  [...observations].flatMap((observation) =>
    observation.question.kind === 'http' && observation.outcome.kind !== 'withheld' ? exchangeOf(observation.question, observation) : [],
  );

/** Whether a gateway deliberately intercepts all these requests: it returns the same status to each, and that is neither 5xx nor 429. */
export const areInterceptedByGateway = (exchanges: readonly Exchange[]): boolean =>
  new Set(exchanges.map(({ reading }) => reading.status)).size === 1 &&
  exchanges.every(({ reading: { isFromGateway, status = 0 } }) => isFromGateway && status < 500 && status !== 429);
