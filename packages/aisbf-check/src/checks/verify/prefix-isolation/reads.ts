import { attempt, type Judging } from '../../../engine/judging.js';
import { redisRequest } from '../../../engine/probes/redis.js';
import type { RedisResponse } from '../../../model/observation.js';
import type { RedisRequest } from '../../../model/probe-request.js';
import { queryRedis } from '../shared-cache/redis.js';

/**
 * A node keeps an on/off switch for each provider in Redis, and reads it for every chat. The key is the node's cache prefix, then this text,
 * then the provider's id (see docs/internals/aisbf 5.2).
 */
export const PROVIDER_DISABLED_KEY_PREFIX = 'aisbf:provider_manual_disabled:global:';

/** A failure of this command does not end the test case. */
export function* readOptionally(command: RedisRequest['op'], label?: string): Judging<RedisResponse | undefined> {
  const response = yield* attempt(queryRedis({ ...redisRequest(command, label), isOptional: true }));
  return response.kind === 'value' ? response.value : undefined;
}
