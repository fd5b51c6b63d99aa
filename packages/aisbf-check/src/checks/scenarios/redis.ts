import type { RedisResponse } from '../../model/observation.js';
import type { RedisRequest } from '../../model/probe-request.js';
import { end, type Judging, observe } from '../core/judging.js';
import { withoutResponse } from '../core/without-response.js';

/** Sends a command to Redis and returns its response. Ends the test case if Redis does not respond. */
export function* queryRedis(request: RedisRequest): Judging<RedisResponse> {
  const { outcome } = yield* observe(request);
  const noResponse = withoutResponse(request, outcome);
  if (noResponse !== undefined) end(noResponse);
  return outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer : { kind: 'redis' };
}
