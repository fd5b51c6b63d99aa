import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { fail, notApplicable } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import type { SharedCacheKind } from './kind.js';
import { isInRedis, judgeCacheWrite } from './write.js';

/**
 * Tests a node whose response cache is declared to be in MySQL: a chat through it must leave no entry in Redis. The cache in MySQL is not
 * read, so the best possible result is "not applicable".
 */
export function* judgeCacheInMysql(ctx: CheckContext, node: string): Judging<TestResult<SharedCacheKind>> {
  const written = yield* judgeCacheWrite(ctx, node);
  const writeResult = written.verdict;
  const { code, evidence, data } = writeResult;
  if (isInRedis(written))
    return fail('cached-in-redis', `a chat through ${node} is cached in Redis, but the cluster file says MySQL`, evidence);
  // The scan of Redis either found nothing, or stopped early because Redis has too many keys.
  const foundNoEntry = code === 'key-nowhere' || data.because === 'sweep-truncated';
  if (!foundNoEntry) return writeResult;
  return notApplicable('inconclusive', `no entry of a chat through ${node} was found in Redis; the cache in MySQL is not read`, evidence);
}
