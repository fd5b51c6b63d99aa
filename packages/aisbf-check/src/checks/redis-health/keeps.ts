import type { StoreWatch } from '../../model/observation.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observeAll } from '../core/judging.js';
import { fail, notApplicable, pass } from '../core/results.js';
import { redisRequest } from '../probes/redis.js';
import { ABSENT } from '../scenarios/cached-chat.js';
import { type Entry, entriesIn } from './entries.js';
import type { KeyLoss, RedisHealthKind } from './kind.js';
import { firstLook, watched } from './watch.js';

/** Entries of chats that are looked for a second time. */
export const MAX_ENTRIES = 6;
/** One that is about to expire proves nothing. */
const MIN_LEFT_MS = 5_000;

const rose = ({ said }: StoreWatch, field: string): boolean => Number(said?.now[field]) > Number(said?.before[field]);

function causeOf(watch: StoreWatch): KeyLoss {
  const { before, now } = watch.said ?? {};
  if (before !== undefined && now !== undefined && before['run_id'] !== now['run_id']) return 'restarted';
  if (rose(watch, 'flushes')) return 'emptied';
  return rose(watch, 'evicted_keys') ? 'evicted' : 'deleted';
}

/** Those of the entries that are gone and had not expired. */
function* goneOf(entries: readonly Entry[]): Judging<{ readonly gone: readonly number[]; readonly evidence: readonly string[] }> {
  const reads = entries.map(({ key }) => redisRequest({ name: 'ttl', key }, 'still-there'));
  const observations = yield* observeAll(reads);
  const gone = observations.flatMap(({ outcome, atMs }, index) => {
    const entry = entries[index];
    const ttl = outcome.kind === 'answered' && outcome.answer.kind === 'redis' ? outcome.answer.ttl : undefined;
    return ttl === ABSENT && entry !== undefined && atMs + MIN_LEFT_MS < entry.expiresMs ? [atMs - entry.seenMs] : [];
  });
  return { gone, evidence: reads.map(({ key }) => key) };
}

function vanished(watch: StoreWatch, entriesAfterMs: readonly number[], evidence: readonly string[]): TestResult<RedisHealthKind> {
  const gone = watch.canaries.gone + entriesAfterMs.length;
  const firstAfterMs = Math.round(Math.min(...watch.canaries.goneAfterMs, ...entriesAfterMs));
  const reason = `${gone} keys were gone from Redis before they expired, the first after ${firstAfterMs} ms`;
  return fail('keys-vanish', reason, evidence, { cause: causeOf(watch), gone, firstAfterMs, forMs: watch.forMs });
}

/** Whether keys stay in the shared Redis until they expire: canary keys, and entries that chats left there. */
export function* judgeKeeping(ctx: CheckContext): Judging<TestResult<RedisHealthKind>> {
  const { look, first } = yield* firstLook(ctx);
  // Lost keys and their cause need no more watching.
  if (first.canaries.gone > 0 && causeOf(first) !== 'deleted') return vanished(first, [], [look.key]);
  const { watch, responses, evidence } = yield* watched(ctx, undefined);
  const { written, gone } = watch.canaries;
  const entries = entriesIn(responses).slice(0, MAX_ENTRIES);
  const later = yield* goneOf(entries);
  const all = [...evidence, ...later.evidence];
  const { forMs } = watch;
  if (gone + later.gone.length > 0) return vanished(watch, later.gone, all);
  if (written + entries.length > 0) return pass(`${written + entries.length} keys stayed in Redis for ${forMs} ms`, all, { forMs });
  if (watch.denied.includes('SET'))
    return notApplicable('not-permitted', 'no canary key: the account in redis.url may not send SET', all, { denied: watch.denied });
  return notApplicable('inconclusive', 'no key was written to Redis that could be looked for', all, { because: 'no-key' });
}
