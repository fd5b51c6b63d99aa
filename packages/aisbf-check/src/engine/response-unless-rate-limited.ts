import type { ProbeRequest } from '../model/probe-request.js';
import { end, type Judging, observe } from './judging.js';
import { type Answered, responseOf } from './responses.js';
import { rateLimitResult } from './without-response.js';

/**
 * Returns the HTTP response to a probe, which is sent only if the run has not sent it yet. Ends the test case if there is no response, or
 * if the node rate-limited this client.
 */
export function* responseUnlessRateLimited(request: ProbeRequest): Judging<Answered> {
  const response = responseOf(request, yield* observe(request));
  const limited = rateLimitResult(request, response.view);
  return limited === undefined ? response : end(limited);
}
