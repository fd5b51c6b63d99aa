import type { Endpoint, ResponseView } from '../contracts/contract.js';
import { type ExchangeWithResponse, exchangeOf, hasResponse } from '../contracts/exchange.js';
import { responseView } from '../contracts/http-response.js';
import type { HttpResponse, Observation } from '../model/observation.js';
import type { HttpRequest, ProbeRequest } from '../model/probe-request.js';
import type { CheckContext } from './check.js';
import { judgeJson } from './judge-json.js';
import { end, type Judging, observe } from './judging.js';
import { unknown } from './results.js';
import { withoutResponse } from './without-response.js';

/** An HTTP response: raw (`http`), parsed (`view`), and with its request and timing (`observation`). */
export interface Response {
  readonly http: HttpResponse;
  readonly view: ResponseView;
  readonly observation: Observation;
}

/** A request together with its response and the interpretation of that response. */
export type Answered = ExchangeWithResponse<ProbeRequest> & Response;

/** Returns the HTTP response of an observation. Ends the test case if there is none. */
export function responseOf(request: ProbeRequest, observation: Observation): Answered {
  const result = withoutResponse(request, observation.outcome);
  if (result !== undefined) end(result);
  const exchange = exchangeOf(request, observation);
  if (hasResponse(exchange)) return Object.assign(exchange, { view: responseView(exchange.http), observation });
  return end(unknown('inconclusive', `${request.key} did not get an HTTP response`, [request.key], { because: 'foreign-answer' }));
}

/** Sends a request and returns its HTTP response. If none arrives, ends the test case with a result that says why. */
export function* answered(request: HttpRequest): Judging<Answered> {
  return responseOf(request, yield* observe(request));
}

/** Sends a GET and returns the JSON body. Ends the test case unless the status is 200 and the body matches the optional schema. */
export function* jsonOf(_ctx: CheckContext, request: HttpRequest, schema?: Endpoint['schema']): Judging<unknown> {
  const parsed = judgeJson(request, yield* answered(request), schema);
  if (parsed.kind === 'json') return parsed.json;
  return end(parsed.result);
}
