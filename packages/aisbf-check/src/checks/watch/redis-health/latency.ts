import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { fail, pass } from '../../../engine/results.js';
import type { StoreWatch } from '../../../model/observation.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { TestResult } from '../../../model/test-result.js';
import { spanLengthMs } from '../../../patterns/time-spans.js';
import type { RedisHealthKind } from './kind.js';
import { compareWithControls, isAlwaysSlow, isProvenLate, medianChatDurations } from './late.js';
import { watchRedis } from './watch.js';

/** A failover closes each connection once, so fewer lost connections are not a failure. */
const MIN_LOST_CONNECTIONS = 3;

const hasStopped = ({ looks = [] }: StoreWatch): boolean =>
  looks.length > 1 && looks.slice(-2).every(([_sentMs, _tookMs, _kind, failed]) => failed);

/**
 * Redis counts as slow only if, during its slow replies, requests that need no Redis completed and chats (which need Redis) did not. That
 * rules out a busy machine and a slow connection from this machine.
 */
export function* judgeLatency(ctx: CheckContext): Judging<TestResult<RedisHealthKind>> {
  const { watch, slowReplies, slowDuringConfirmation, responses, evidence } = yield* watchRedis(ctx, undefined);
  const { replies, medianMs, forMs } = watch;
  const { times, words } = watch.lost;
  if (times >= MIN_LOST_CONNECTIONS) {
    const reason = `Redis refused or closed ${times} connections: ${words.join('; ')}`;
    return fail('connection-lost', reason, evidence, {
      words: words.join('; '),
      tried: times + replies,
      refused: times,
      forMs,
    });
  }
  const longestMs = Math.round(Math.max(medianMs, ...slowReplies.map(spanLengthMs)));
  const data = { late: slowReplies.length, replies, medianMs, longestMs, forMs };
  if (isProvenLate(slowReplies, slowDuringConfirmation ?? [], responses)) {
    const chatsMs = medianChatDurations(slowReplies, responses);
    const reason = `${slowReplies.length} of ${replies} replies from Redis were slow, taking up to ${longestMs} ms`;
    return fail('responds-late', reason, evidence, {
      ...data,
      // If Redis stopped replying, the pattern is one of failures and not of delays.
      ...(hasStopped(watch) ? {} : { delay: isAlwaysSlow(watch, slowReplies) ? 'slow' : 'pauses' }),
      othersMs: compareWithControls(slowReplies, responses).othersMs,
      ...omitUndefined({ chatsMs }),
    });
  }
  const note = slowReplies.length === 0 ? '' : `; ${slowReplies.length} replies were slow, but Redis was not shown to be the cause`;
  return pass(`Redis responded within ${medianMs} ms for ${forMs} ms${note}`, evidence, data);
}
