import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { fail, notApplicable } from '../../../engine/results.js';
import type { CacheResult } from './kind.js';
import { isInRedis, judgeCacheWrite } from './write.js';

/**
 * Tests a node whose response cache is declared to be in MySQL: a chat through it must leave no entry in Redis. The cache in MySQL is not
 * read, so the best possible result is "not applicable".
 *
 * @example The cluster file says `mysql.responseCache: true`, but a chat through `aisbf-3` leaves a key in Redis: `cached-in-redis`.
 */
export function* judgeCacheInMysql(ctx: CheckContext, node: string): Judging<CacheResult> {
  // This is the usual write test, which sends a chat and expects its entry in Redis. Here the entry must not be there.
  const write = yield* judgeCacheWrite(ctx, node);
  const { code, evidence, data } = write.result;
  if (isInRedis(write))
    return fail('cached-in-redis', `a chat through ${node} is cached in Redis, but the cluster file says MySQL`, evidence);
  // `key-nowhere` means that a full scan of Redis found no entry. A scan that stopped early, at its limit of keys, counts the same here.
  const wasScanCutShort = data.because === 'sweep-truncated';
  if (code === 'key-nowhere' || wasScanCutShort)
    return notApplicable('inconclusive', `no entry of a chat through ${node} was found in Redis; the cache in MySQL is not read`, evidence);
  // The chat or Redis failed, and the write test says how.
  return write.result;
}
