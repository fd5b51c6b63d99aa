import { end, type Judging, observe } from '../../../engine/judging.js';
import { redisResponseOf } from '../../../engine/outcomes.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { RedisResponse } from '../../../model/observation.js';
import type { RedisRequest } from '../../../model/probe-request.js';

/** Sends a command to Redis and returns its response. Ends the test case if Redis does not respond. */
export function* queryRedis(request: RedisRequest): Judging<RedisResponse> {
  const { outcome } = yield* observe(request);
  const noResponseResult = withoutResponse(request, outcome);
  if (noResponseResult !== undefined) end(noResponseResult);
  // Redis has responded, so the empty fallback only satisfies the compiler.
  return redisResponseOf(outcome) ?? { kind: 'redis' };
}
