import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { fail, notApplicable } from '../core/results.js';
import type { SharedCacheKind } from './kind.js';
import { isInRedis, judgeCacheWrite } from './write.js';

/** Judges a node when the response cache is declared to be in MySQL: its chat must leave no entry in Redis. MySQL is not read, so it never passes. */
export function* judgeCacheInMysql(ctx: CheckContext, node: string): Judging<TestResult<SharedCacheKind>> {
  const written = yield* judgeCacheWrite(ctx, node);
  const { verdict } = written;
  const { code, evidence, data } = verdict;
  if (isInRedis(written))
    return fail('cached-in-redis', `a chat through ${node} is cached in Redis, but the cluster file says MySQL`, evidence);
  if (code !== 'key-nowhere' && data.because !== 'sweep-truncated') return verdict;
  return notApplicable('inconclusive', `no entry of a chat through ${node} was found in Redis; the cache in MySQL is not read`, evidence);
}
