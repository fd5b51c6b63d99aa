import type { StoreWatch } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestResult } from '../../model/test-result.js';
import { lengthOf } from '../../patterns/moments.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { fail, pass } from '../core/results.js';
import type { RedisHealthKind } from './kind.js';
import { chatTimes, compare, isProvenLate, isSlow } from './late.js';
import { watched } from './watch.js';

/** A failover closes each connection once. */
const MIN_LOST = 3;

const hasStopped = ({ looks = [] }: StoreWatch): boolean => looks.length > 1 && looks.slice(-2).every(([, , , failed]) => failed);

/**
 * Whether the shared Redis responds, and in time. It is late only where something else was answered at the same time, again and again, and no chat
 * completed meanwhile: a busy machine, and a slow link from here, are nobody's fault.
 */
export function* judgeLatency(ctx: CheckContext): Judging<TestResult<RedisHealthKind>> {
  const { watch, late, again, responses, evidence } = yield* watched(ctx, undefined);
  const { replies, medianMs, forMs } = watch;
  const { times, words } = watch.lost;
  if (times >= MIN_LOST) {
    const reason = `Redis refused or closed ${times} connections: ${words.join('; ')}`;
    return fail('connection-lost', reason, evidence, { words: words.join('; '), tried: times + replies, refused: times, forMs });
  }
  const longestMs = Math.round(Math.max(medianMs, ...late.map(lengthOf)));
  const data = { late: late.length, replies, medianMs, longestMs, forMs };
  if (isProvenLate(late, again ?? [], responses)) {
    const chatsMs = chatTimes(late, responses);
    const reason = `${late.length} of ${replies} replies of Redis came late, after up to ${longestMs} ms`;
    return fail('responds-late', reason, evidence, {
      ...data,
      // Replies that never came have the pattern of failures.
      ...(hasStopped(watch) ? {} : { delay: isSlow(watch, late) ? 'slow' : 'pauses' }),
      othersMs: compare(late, responses).othersMs,
      ...omitUndefined({ chatsMs }),
    });
  }
  const others = late.length === 0 ? '' : `; ${late.length} came late, as others did or by chance`;
  return pass(`Redis responded within ${medianMs} ms for ${forMs} ms${others}`, evidence, data);
}
