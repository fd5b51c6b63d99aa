import { end, type Judging, observe } from '../../../engine/judging.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { RedisResponse } from '../../../model/observation.js';
import type { RedisRequest } from '../../../model/probe-request.js';

/** Sends a command to Redis and returns its response. Ends the test case if Redis does not respond. */
export function* queryRedis(request: RedisRequest): Judging<RedisResponse> {
  const { outcome } = yield* observe(request);
  const noResponseResult = withoutResponse(request, outcome);
  if (noResponseResult !== undefined) end(noResponseResult);
  if (outcome.kind === 'answered' && outcome.answer.kind === 'redis') return outcome.answer;
  // A response of any other kind counts as an empty one.
  return { kind: 'redis' };
}
