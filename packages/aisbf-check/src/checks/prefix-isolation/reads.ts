import type { RedisResponse } from '../../model/observation.js';
import type { RedisRequest } from '../../model/probe-request.js';
import { attempt, type Judging } from '../core/judging.js';
import { redisRequest } from '../probes/redis.js';
import { queryRedis } from '../scenarios/redis.js';

/** Below its cache prefix, a node keeps this key for each provider and reads it for every chat (see docs/internals/aisbf 5.2). */
export const PROVIDER_DISABLED_KEY_PREFIX = 'aisbf:provider_manual_disabled:global:';

/**
 * Sends a Redis command that the result of the test case does not depend on. Returns undefined if Redis did not respond.
 * @param label distinguishes repetitions of a command, which would otherwise be sent only once
 */
export function* readOptionally(command: RedisRequest['op'], label?: string): Judging<RedisResponse | undefined> {
  const response = yield* attempt(queryRedis({ ...redisRequest(command, label), isOptional: true }));
  return response.kind === 'value' ? response.value : undefined;
}
