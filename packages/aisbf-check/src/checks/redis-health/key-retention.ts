import type { StoreWatch } from '../../model/observation.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observeAll } from '../core/judging.js';
import { fail, notApplicable, pass } from '../core/results.js';
import { redisRequest } from '../probes/redis.js';
import { TTL_KEY_MISSING } from '../scenarios/cached-chat.js';
import { type CacheEntry, cacheEntriesIn } from './entries.js';
import type { KeyLoss, RedisHealthKind } from './kind.js';
import { watchRedis, watchUntilRunEnds } from './watch.js';

/** The maximum number of this run's cache entries that are looked up again at the end. */
export const MAX_ENTRIES = 6;
/** A missing entry that was due to expire within this time proves nothing. */
const MIN_REMAINING_TTL_MS = 5_000;

/** Whether a counter of Redis's INFO rose during the watch. `said` holds the INFO fields from its start and its end. */
const rose = ({ said }: StoreWatch, field: string): boolean => Number(said?.now[field]) > Number(said?.before[field]);

function causeOf(watch: StoreWatch): KeyLoss {
  const { before, now } = watch.said ?? {};
  if (before !== undefined && now !== undefined && before['run_id'] !== now['run_id']) return 'restarted';
  if (rose(watch, 'flushes')) return 'emptied';
  return rose(watch, 'evicted_keys') ? 'evicted' : 'deleted';
}

/** Looks the entries up again. For each one that vanished before it expired, `gone` has the milliseconds since it was seen. */
function* findLostEntries(
  entries: readonly CacheEntry[],
): Judging<{ readonly gone: readonly number[]; readonly evidence: readonly string[] }> {
  const reads = entries.map(({ key }) => redisRequest({ name: 'ttl', key }, 'still-there'));
  const observations = yield* observeAll(reads);
  const gone = observations.flatMap(({ outcome, atMs }, index) => {
    const entry = entries[index];
    const ttl = outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.ttl : undefined;
    return ttl === TTL_KEY_MISSING && entry !== undefined && atMs + MIN_REMAINING_TTL_MS < entry.expiresMs ? [atMs - entry.seenMs] : [];
  });
  return { gone, evidence: reads.map(({ key }) => key) };
}

function keysLostResult(watch: StoreWatch, entriesAfterMs: readonly number[], evidence: readonly string[]): TestResult<RedisHealthKind> {
  const gone = watch.canaries.gone + entriesAfterMs.length;
  const firstAfterMs = Math.round(Math.min(...watch.canaries.goneAfterMs, ...entriesAfterMs));
  const reason = `${gone} keys were gone from Redis before they expired, the first after ${firstAfterMs} ms`;
  return fail('keys-vanish', reason, evidence, { cause: causeOf(watch), gone, firstAfterMs, forMs: watch.forMs });
}

/** Judges whether Redis keeps keys until they expire. It uses this run's canary keys and the cache entries of its chats. */
export function* judgeKeyRetention(ctx: CheckContext): Judging<TestResult<RedisHealthKind>> {
  const { look, first } = yield* watchUntilRunEnds(ctx);
  // If keys are lost and the cause is known, there is no need to watch any longer.
  if (first.canaries.gone > 0 && causeOf(first) !== 'deleted') return keysLostResult(first, [], [look.key]);
  const { watch, responses, evidence } = yield* watchRedis(ctx, undefined);
  const { written, gone } = watch.canaries;
  const entries = cacheEntriesIn(responses).slice(0, MAX_ENTRIES);
  const recheck = yield* findLostEntries(entries);
  const allEvidence = [...evidence, ...recheck.evidence];
  const { forMs } = watch;
  if (gone + recheck.gone.length > 0) return keysLostResult(watch, recheck.gone, allEvidence);
  if (written + entries.length > 0) return pass(`${written + entries.length} keys stayed in Redis for ${forMs} ms`, allEvidence, { forMs });
  if (watch.denied.includes('SET'))
    return notApplicable('not-permitted', 'no canary key: the account in redis.url may not send SET', allEvidence, {
      denied: watch.denied,
    });
  return notApplicable('inconclusive', 'this run wrote no key to Redis, so key loss could not be tested', allEvidence, {
    because: 'no-key',
  });
}
