import { digest } from '../../model/key.js';
import type { RedisRequest } from '../../model/probe-request.js';

/** Describes the target of a command, for the probe's key. */
function describeTarget(op: RedisRequest['op']): string {
  if (op.name === 'ttl' || op.name === 'idle') return op.key;
  if (op.name === 'scan') return op.pattern;
  if (op.name === 'time') return 'of its clock';
  if (op.name === 'count-by-prefix') return 'all keys';
  return op.name === 'watch' && op.canariesUnder !== undefined ? 'with canary keys' : 'in the background';
}

/**
 * Builds a probe of the declared Redis. All probes only read, except a `watch` with canary keys.
 *
 * @param originalOp the command as it was first released, from which the key is derived. Pass it when you change a command, so that results
 *   in stored records are still found.
 */
export function redisRequest(op: RedisRequest['op'], nth?: number | string, originalOp: RedisRequest['op'] = op): RedisRequest {
  const effect = op.name === 'watch' && op.canariesUnder !== undefined ? 'mutates' : 'read';
  return {
    kind: 'redis',
    key: `Redis ${op.name} ${describeTarget(originalOp)} #${digest([originalOp, nth ?? 0])}`,
    effect,
    factors: {},
    op,
  };
}

/** Escapes a text so that it matches literally in a Redis glob pattern. */
export const globLiteral = (text: string): string => text.replace(/[\\*?[\]^]/g, '\\$&');
