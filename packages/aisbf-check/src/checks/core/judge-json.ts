import type { Endpoint } from '../../contracts/contract.js';
import type { Responded } from '../../contracts/exchange.js';
import { describeResponseBody, maybeJson, responseView } from '../../contracts/http-response.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import type { ProbeResult } from '../../model/test-result.js';
import { fail, unknown } from './results.js';
import { rateLimitResult } from './without-response.js';

/** The parsed body, or the test result (`verdict`) that explains why there is none. */
export type JsonRead = { readonly kind: 'json'; readonly json: unknown } | { readonly kind: 'verdict'; readonly verdict: ProbeResult };

const asVerdict = (value: ProbeResult): JsonRead => ({ kind: 'verdict', verdict: value });

/** Returns the JSON body of a response that should have status 200 and match the optional schema, or else the resulting test result. */
export function judgeJson(request: HttpRequest, { http, reading }: Responded<ProbeRequest>, schema?: Endpoint['schema']): JsonRead {
  const evidence = [request.key];
  const view = responseView(http);
  const limited = rateLimitResult(request, view);
  if (limited !== undefined) return asVerdict(limited);
  const refusal = http.status === 200 ? undefined : reading.refusal;
  if (refusal !== undefined)
    return asVerdict(
      fail('refused', `${request.method} ${request.path} was rejected: ${refusal}`, evidence, { refusal, status: http.status }),
    );
  if (http.status !== 200) {
    const reason = `${request.path} returned ${http.status} instead of 200`;
    return asVerdict(fail('unexpected-status', reason, evidence, { status: http.status, expected: 200 }));
  }
  // Earlier versions truncated every long response. The current one truncates only bodies that are not JSON.
  if (http.truncated && maybeJson(view.contentType))
    return asVerdict(
      unknown('inconclusive', `the response of ${request.path} is too long to keep`, evidence, { because: 'body-too-large' }),
    );
  if (view.json === undefined || http.incomplete === true || (schema !== undefined && !schema.safeParse(view.json).success)) {
    const reason = `${request.path} returned 200 with an unexpected body (${describeResponseBody(http)})`;
    return asVerdict(fail('garbage', reason, evidence, { status: http.status }));
  }
  return { kind: 'json', json: view.json };
}
