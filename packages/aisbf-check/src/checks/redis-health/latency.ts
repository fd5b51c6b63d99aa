import type { StoreWatch } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestResult } from '../../model/test-result.js';
import { lengthOf } from '../../patterns/moments.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { fail, pass } from '../core/results.js';
import type { RedisHealthKind } from './kind.js';
import { chatTimes, compareWithControls, isAlwaysSlow, isProvenLate } from './late.js';
import { watchRedis } from './watch.js';

/** A failover closes each connection once, so fewer lost connections are not a failure. */
const MIN_LOST_CONNECTIONS = 3;

/** Whether the last 2 polls of Redis (`looks`) failed. */
const hasStopped = ({ looks = [] }: StoreWatch): boolean => looks.length > 1 && looks.slice(-2).every(([, , , failed]) => failed);

/**
 * Judges whether the shared Redis responds in time. It counts as slow only if other requests repeatedly completed during its slow replies,
 * and chats did not. That rules out a busy machine and a slow link from this machine.
 */
export function* judgeLatency(ctx: CheckContext): Judging<TestResult<RedisHealthKind>> {
  const { watch, late, again, responses, evidence } = yield* watchRedis(ctx, undefined);
  const { replies, medianMs, forMs } = watch;
  const { times, words } = watch.lost;
  if (times >= MIN_LOST_CONNECTIONS) {
    const reason = `Redis refused or closed ${times} connections: ${words.join('; ')}`;
    return fail('connection-lost', reason, evidence, { words: words.join('; '), tried: times + replies, refused: times, forMs });
  }
  const longestMs = Math.round(Math.max(medianMs, ...late.map(lengthOf)));
  const data = { late: late.length, replies, medianMs, longestMs, forMs };
  if (isProvenLate(late, again ?? [], responses)) {
    const chatsMs = chatTimes(late, responses);
    const reason = `${late.length} of ${replies} replies from Redis were slow, taking up to ${longestMs} ms`;
    return fail('responds-late', reason, evidence, {
      ...data,
      // If Redis stopped replying, the pattern is one of failures and not of delays.
      ...(hasStopped(watch) ? {} : { delay: isAlwaysSlow(watch, late) ? 'slow' : 'pauses' }),
      othersMs: compareWithControls(late, responses).othersMs,
      ...omitUndefined({ chatsMs }),
    });
  }
  const note = late.length === 0 ? '' : `; ${late.length} replies were slow, but Redis was not shown to be the cause`;
  return pass(`Redis responded within ${medianMs} ms for ${forMs} ms${note}`, evidence, data);
}
