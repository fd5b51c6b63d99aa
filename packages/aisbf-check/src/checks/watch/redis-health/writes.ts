import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { fail, mutatesNotAllowed, notApplicable, pass } from '../../../engine/results.js';
import { knownStoreError, type QuotedErrorClass } from '../../../model/error-classes.js';
import type { StoreWatch } from '../../../model/observation.js';
import type { TestResult } from '../../../model/test-result.js';
import { cacheEntriesIn } from './entries.js';
import type { RedisHealthKind, WriteRefusal } from './kind.js';
import { watchedSoFar, watchRedis, watchUntilRunEnds } from './watch.js';

const CAUSES: readonly { readonly errorClass: QuotedErrorClass; readonly cause: WriteRefusal }[] = [
  { errorClass: 'redis-cluster', cause: 'cluster' },
  { errorClass: 'memory', cause: 'full' },
  { errorClass: 'read-only', cause: 'read-only' },
  { errorClass: 'disk', cause: 'cannot-save' },
];

/** Whether an error concerns only this tool's Redis account. Such an error does not prove that Redis refuses the nodes' writes. */
function isAccountError(message: string): boolean {
  const outcome = knownStoreError(message)?.outcome;
  return outcome === 'store-rejected' || outcome === 'store-denied';
}

const causeOf = (messages: readonly string[]): WriteRefusal =>
  CAUSES.find(({ errorClass }) => messages.some((message) => knownStoreError(message)?.id === errorClass))?.cause ?? 'unknown';

/** Returns why Redis rejects writes: from its error messages, or from its INFO fields if this run may not write. */
function refusalOf({ writes, said }: StoreWatch): { readonly cause: WriteRefusal; readonly words: string } | undefined {
  if (writes.words.length > 0) return { cause: causeOf(writes.words), words: writes.words.join('; ') };
  const info = said?.now ?? {};
  if (info['role'] === 'slave' && info['slave_read_only'] === '1')
    return { cause: 'read-only', words: `role:slave, slave_read_only:1, master_host:${info['master_host'] ?? '?'}` };
  const [used, max] = [Number(info['used_memory']), Number(info['maxmemory'])];
  if (max > 0 && used > max && info['maxmemory_policy'] === 'noeviction')
    return { cause: 'full', words: `used_memory:${used}, maxmemory:${max}, maxmemory_policy:noeviction` };
  return undefined;
}

function judgeAllRefused(watch: StoreWatch, evidence: readonly string[]): TestResult<RedisHealthKind> | undefined {
  const refusal = refusalOf(watch);
  const { tried, refused, words } = watch.writes;
  const wereAllRefused = refused > 0 && refused >= tried;
  if (refusal === undefined || !wereAllRefused || words.some(isAccountError)) return undefined;
  return fail('writes-refused', `Redis refuses writes: ${refusal.words}`, evidence, { ...refusal, tried, refused, forMs: watch.forMs });
}

/**
 * Returns a failure early in the run if Redis rejects the first canary keys. A read-only Redis is judged only after the chats: if their cache
 * entries appear in it, it is a working replica.
 */
function* judgeEarlyRefusal(ctx: CheckContext): Judging<TestResult<RedisHealthKind> | undefined> {
  const earlyReport = yield* watchedSoFar(ctx);
  const failure = earlyReport && judgeAllRefused(earlyReport.watch, earlyReport.evidence);
  const isReadOnly = failure?.data.cause === 'read-only';
  if (!isReadOnly) return failure;
  const { firstReport, reportRequest, responses } = yield* watchUntilRunEnds(ctx);
  return cacheEntriesIn(responses).length > 0 ? undefined : judgeAllRefused(firstReport, [reportRequest.key]);
}

export function* judgeWrites(ctx: CheckContext): Judging<TestResult<RedisHealthKind>> {
  const early = yield* judgeEarlyRefusal(ctx);
  if (early !== undefined) return early;
  const { watch, responses, evidence } = yield* watchRedis(ctx, undefined);
  const { writes, denied, forMs } = watch;
  const [firstError] = writes.words;
  if (firstError !== undefined && writes.words.every(isAccountError))
    return notApplicable(
      'not-permitted',
      `no canary key was written, because Redis rejected the account in redis.url: ${firstError}`,
      evidence,
      {
        denied: ['SET'],
      },
    );
  const refusal = refusalOf(watch);
  if (refusal !== undefined) {
    const data = { ...refusal, tried: writes.tried, refused: writes.refused, forMs };
    // The address is a replica: the nodes write to the primary, and their entries arrive here.
    if (refusal.cause === 'read-only' && cacheEntriesIn(responses).length > 0)
      return pass('this address is a read-only replica, and it receives what the nodes write', evidence, data);
    return fail('writes-refused', `Redis refuses writes: ${refusal.words}`, evidence, data);
  }
  if (denied.includes('SET'))
    return notApplicable('not-permitted', 'no canary key was written: the account in redis.url may not send SET', evidence, { denied });
  if (!isEffectAllowed(ctx, 'mutates')) return mutatesNotAllowed('testing writes to Redis requires a canary key');
  if (writes.tried === 0) return notApplicable('not-permitted', 'the run ended before a canary key was written', evidence, { denied });
  return pass(`Redis accepted ${writes.tried} writes`, evidence, { tried: writes.tried, refused: 0, forMs });
}
