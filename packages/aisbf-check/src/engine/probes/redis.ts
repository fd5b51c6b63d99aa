import { digest } from '../../model/key.js';
import type { RedisRequest } from '../../model/probe-request.js';

/** Describes what a command applies to. The text becomes part of the key that identifies the probe. */
function describeTarget(command: RedisRequest['op']): string {
  if (command.name === 'ttl' || command.name === 'idle') return command.key;
  if (command.name === 'scan') return command.pattern;
  if (command.name === 'time') return 'of its clock';
  if (command.name === 'count-by-prefix') return 'all keys';
  return command.name === 'watch' && command.canariesUnder !== undefined ? 'with canary keys' : 'in the background';
}

/**
 * Builds a probe that sends a command to the declared Redis. All commands only read, with one exception: a `watch` (a background poll) writes
 * temporary test keys if `canariesUnder` lists prefixes for them.
 *
 * @param nth tells repetitions of a command apart, which would otherwise be sent only once
 * @param originalOp the command as it was first released, from which the probe's key is derived. Pass it when you change a command, so that
 *   results in stored records are still found.
 */
export function redisRequest(op: RedisRequest['op'], nth?: number | string, originalOp: RedisRequest['op'] = op): RedisRequest {
  const effect = op.name === 'watch' && op.canariesUnder !== undefined ? 'mutates' : 'read';
  return {
    kind: 'redis',
    key: `Redis ${op.name} ${describeTarget(originalOp)} #${digest([originalOp, nth ?? 0])}`,
    effect,
    factors: {}, // The command concerns no particular node or identity.
    op,
  };
}

export const globLiteral = (text: string): string => text.replace(/[\\*?[\]^]/g, '\\$&');
