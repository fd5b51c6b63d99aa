import type { StoreWatch } from '../../model/observation.js';
import { ACCOUNT_DENIED, ACCOUNT_REJECTED } from '../../model/redis-account-errors.js';
import { REDIS_CLUSTER_ERROR } from '../../model/redis-cluster-errors.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { allowed } from '../core/nodes.js';
import { fail, mutatesNotAllowed, notApplicable, pass } from '../core/results.js';
import { entriesIn } from './entries.js';
import type { RedisHealthKind, WriteRefusal } from './kind.js';
import { firstLook, watched, watchedSoFar } from './watch.js';

/** The first word of an error of Redis is its kind. */
const CAUSES: readonly (readonly [RegExp, WriteRefusal])[] = [
  [REDIS_CLUSTER_ERROR, 'cluster'],
  [/\bOOM\b/, 'full'],
  [/\bREADONLY\b/, 'read-only'],
  [/\bMISCONF\b/, 'cannot-save'],
];

/** Errors of the declared account. They do not prove that Redis refuses the nodes' writes. */
const isAccountError = (words: string): boolean => ACCOUNT_REJECTED.test(words) || ACCOUNT_DENIED.test(words);

const causeOf = (words: readonly string[]): WriteRefusal =>
  CAUSES.find(([pattern]) => words.some((one) => pattern.test(one)))?.[1] ?? 'unknown';

/** What Redis says of itself that keeps it from taking a write, where this run may not try one. */
function refusalTold({ writes, said }: StoreWatch): { readonly cause: WriteRefusal; readonly words: string } | undefined {
  if (writes.words.length > 0) return { cause: causeOf(writes.words), words: writes.words.join('; ') };
  const now = said?.now ?? {};
  if (now['role'] === 'slave' && now['slave_read_only'] === '1')
    return { cause: 'read-only', words: `role:slave, slave_read_only:1, master_host:${now['master_host'] ?? '?'}` };
  const [used, max] = [Number(now['used_memory']), Number(now['maxmemory'])];
  if (max > 0 && used > max && now['maxmemory_policy'] === 'noeviction')
    return { cause: 'full', words: `used_memory:${used}, maxmemory:${max}, maxmemory_policy:noeviction` };
  return undefined;
}

/** Undefined unless every canary key was refused, and not for our account. */
function refusedAll(watch: StoreWatch, evidence: readonly string[]): TestResult<RedisHealthKind> | undefined {
  const refusal = refusalTold(watch);
  const { tried, refused, words } = watch.writes;
  if (refusal === undefined || refused === 0 || refused < tried || words.some(isAccountError)) return undefined;
  return fail('writes-refused', `Redis refuses writes: ${refusal.words}`, evidence, { ...refusal, tried, refused, forMs: watch.forMs });
}

/** A refusal of the first canary keys needs no more watching. Only the chats show whether a read-only address is a working copy. */
function* refusedAtOnce(ctx: CheckContext): Judging<TestResult<RedisHealthKind> | undefined> {
  const seen = yield* watchedSoFar(ctx);
  const refused = seen && refusedAll(seen.watch, seen.evidence);
  if (refused?.data.cause !== 'read-only') return refused;
  const { first, look, responses } = yield* firstLook(ctx);
  return entriesIn(responses).length > 0 ? undefined : refusedAll(first, [look.key]);
}

/** Whether the shared Redis takes writes. */
export function* judgeWrites(ctx: CheckContext): Judging<TestResult<RedisHealthKind>> {
  const early = yield* refusedAtOnce(ctx);
  if (early !== undefined) return early;
  const { watch, responses, evidence } = yield* watched(ctx, undefined);
  const { writes, denied, forMs } = watch;
  const [first] = writes.words;
  if (first !== undefined && writes.words.every(isAccountError))
    return notApplicable('not-permitted', `no canary key: Redis said to the account in redis.url: ${first}`, evidence, { denied: ['SET'] });
  const refusal = refusalTold(watch);
  if (refusal !== undefined) {
    const data = { ...refusal, tried: writes.tried, refused: writes.refused, forMs };
    /* A copy that is read: nodes write elsewhere, and it arrives here. */
    if (refusal.cause === 'read-only' && entriesIn(responses).length > 0)
      return pass('this address is a read-only copy, and what nodes write arrives there', evidence, data);
    return fail('writes-refused', `Redis refuses writes: ${refusal.words}`, evidence, data);
  }
  if (denied.includes('SET'))
    return notApplicable('not-permitted', 'no canary key: the account in redis.url may not send SET', evidence, { denied });
  if (!allowed(ctx, 'mutates')) return mutatesNotAllowed('whether Redis takes writes is proven by a canary key');
  if (writes.tried === 0) return notApplicable('not-permitted', 'the run ended before a canary key was written', evidence, { denied });
  return pass(`Redis accepted ${writes.tried} writes`, evidence, { tried: writes.tried, refused: 0, forMs });
}
