import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observeAll } from '../../../engine/judging.js';
import { redisRequest } from '../../../engine/probes/redis.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import type { StoreWatch } from '../../../model/observation.js';
import type { TestResult } from '../../../model/test-result.js';
import { TTL_KEY_MISSING } from '../../verify/shared-cache/cached-chat.js';
import { type CacheEntry, cacheEntriesIn } from './entries.js';
import type { KeyLoss, RedisHealthKind } from './kind.js';
import { watchRedis, watchUntilRunEnds } from './watch.js';

/** The maximum number of this run's cache entries that are looked up again at the end. */
export const MAX_ENTRIES = 6;
/** A missing entry that was due to expire within this time proves nothing. */
const MIN_REMAINING_TTL_MS = 5_000;

const hasIncreased = ({ said }: StoreWatch, field: string): boolean => Number(said?.now[field]) > Number(said?.before[field]);

const UNEXPLAINED_LOSS = 'deleted';

function causeOf(watch: StoreWatch): KeyLoss {
  const info = watch.said;
  if (info !== undefined && info.before['run_id'] !== info.now['run_id']) return 'restarted';
  if (hasIncreased(watch, 'flushes')) return 'emptied';
  return hasIncreased(watch, 'evicted_keys') ? 'evicted' : UNEXPLAINED_LOSS;
}

/** Looks the entries up again. For each entry that vanished before it expired, returns the milliseconds since the entry was seen. */
function* findLostEntries(
  entries: readonly CacheEntry[],
): Judging<{ readonly lostAgesMs: readonly number[]; readonly evidence: readonly string[] }> {
  const reads = entries.map(({ key }) => redisRequest({ name: 'ttl', key }, 'still-there'));
  const observations = yield* observeAll(reads);
  const lostAgesMs = observations.flatMap(({ outcome, atMs }, index) => {
    const entry = entries[index];
    const ttl = outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.ttl : undefined;
    if (entry === undefined || ttl !== TTL_KEY_MISSING) return [];
    const shouldStillExist = atMs + MIN_REMAINING_TTL_MS < entry.expiresMs;
    return shouldStillExist ? [atMs - entry.seenMs] : [];
  });
  return { lostAgesMs, evidence: reads.map(({ key }) => key) };
}

function keysLostResult(watch: StoreWatch, lostEntryAgesMs: readonly number[], evidence: readonly string[]): TestResult<RedisHealthKind> {
  const gone = watch.canaries.gone + lostEntryAgesMs.length;
  const firstAfterMs = Math.round(Math.min(...watch.canaries.goneAfterMs, ...lostEntryAgesMs));
  const reason = `${gone} keys were gone from Redis before they expired, the first after ${firstAfterMs} ms`;
  return fail('keys-vanish', reason, evidence, { cause: causeOf(watch), gone, firstAfterMs, forMs: watch.forMs });
}

export function* judgeKeyRetention(ctx: CheckContext): Judging<TestResult<RedisHealthKind>> {
  const { reportRequest, firstReport } = yield* watchUntilRunEnds(ctx);
  // If keys are lost and INFO shows the cause, there is no need to watch any longer.
  if (firstReport.canaries.gone > 0 && causeOf(firstReport) !== UNEXPLAINED_LOSS)
    return keysLostResult(firstReport, [], [reportRequest.key]);
  const { watch, responses, evidence } = yield* watchRedis(ctx, undefined);
  const { written, gone } = watch.canaries;
  const entries = cacheEntriesIn(responses).slice(0, MAX_ENTRIES);
  const recheck = yield* findLostEntries(entries);
  const allEvidence = [...evidence, ...recheck.evidence];
  const { forMs } = watch;
  if (gone > 0 || recheck.lostAgesMs.length > 0) return keysLostResult(watch, recheck.lostAgesMs, allEvidence);
  if (watch.denied.includes('TTL'))
    return notApplicable('not-permitted', 'no canary key was looked up: the account in redis.url may not send TTL', allEvidence, {
      denied: watch.denied,
    });
  const testedKeys = written + entries.length;
  if (testedKeys > 0) return pass(`${testedKeys} keys stayed in Redis for ${forMs} ms`, allEvidence, { forMs });
  if (watch.denied.includes('SET'))
    return notApplicable('not-permitted', 'no canary key was written: the account in redis.url may not send SET', allEvidence, {
      denied: watch.denied,
    });
  return notApplicable('inconclusive', 'this run wrote no key to Redis, so key loss could not be tested', allEvidence, {
    because: 'no-key',
  });
}
