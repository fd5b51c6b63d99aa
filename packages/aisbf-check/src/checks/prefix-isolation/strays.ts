import { omitUndefined } from '../../model/omit-undefined.js';
import type { RedisRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, type Judging, observe, type Responses } from '../core/judging.js';
import { fail, pass, undeclared, unknown } from '../core/results.js';
import { redisRequest } from '../probes/redis.js';
import { queryRedis } from '../scenarios/redis.js';
import { prefixesOf } from './declared.js';
import { findPossibleSharers } from './default-prefix.js';
import type { PrefixIsolationKind } from './kind.js';
import { findStrayReader } from './stray-reader.js';

const declaredPrefixes = (ctx: CheckContext): readonly string[] => [
  ...new Set([...(ctx.cluster.redis === undefined ? [] : prefixesOf(ctx.cluster.redis)), ...ctx.cluster.neighbours.flatMap(prefixesOf)]),
];

/** Matches the keys that AISBF nodes write, under any prefix. Keys of other applications on the same Redis are ignored. */
const NODE_KEY_PATTERN = String.raw`aisbf:|endpoint:.*\|model:|provider_models:|broker:(?:session|reply|request_queue)`;

function countKeysRequest(ctx: CheckContext, when: 'before' | 'after'): RedisRequest {
  const all = { name: 'count-by-prefix', prefixes: declaredPrefixes(ctx) } as const;
  return redisRequest({ ...all, like: NODE_KEY_PATTERN }, when, all);
}

/** True if a chat of this run got a response. Nodes write their keys only then. */
function hasChatted(responses: Responses): boolean {
  for (const { question: request, outcome } of responses.all()) {
    if (request.kind === 'http' && request.chat !== undefined && outcome.kind === 'answered') return true;
  }
  return false;
}

/**
 * Returns the release's default prefix if the stray prefix is under it and it is not declared. The default cache prefix must appear twice
 * (nodes write the prefix followed by `aisbf:`), so another environment with the same first segment is not mistaken for it.
 */
function defaultOf(ctx: CheckContext, stray: string): string | undefined {
  const { defaultResponsePrefix, defaultCachePrefix } = ctx.contract;
  const declared = declaredPrefixes(ctx);
  const isUnder = (prefix: string): boolean => `${stray.replace(/:$/, '')}:`.startsWith(prefix);
  if (!declared.includes(defaultResponsePrefix) && isUnder(defaultResponsePrefix)) return defaultResponsePrefix;
  if (!declared.includes(defaultCachePrefix) && isUnder(defaultCachePrefix + defaultCachePrefix)) return defaultCachePrefix;
  return undefined;
}

/**
 * Finds stray keys, which nodes wrote under an undeclared prefix, and groups them by their first 2 segments. Redis is scanned at the start
 * and again after all chats, because a misconfigured node in an idle cluster has not written anything yet.
 */
export function* judgeStrays(ctx: CheckContext): Judging<TestResult<PrefixIsolationKind>> {
  const before = countKeysRequest(ctx, 'before');
  yield* observe(before);
  const last = hasChatted(yield* afterAll()) ? countKeysRequest(ctx, 'after') : before;
  const { counts, others = 0, truncated } = yield* queryRedis(last);
  const evidence = [last.key];
  if (counts === undefined) return unknown('inconclusive', 'Redis did not list its keys', evidence, { because: 'foreign-answer' });
  const declared = new Set(declaredPrefixes(ctx));
  const inUse = Object.entries(counts).filter(([, count]) => count > 0);
  const strays = inUse.filter(([prefix]) => !declared.has(prefix));
  const sharers = yield* findPossibleSharers(
    ctx,
    inUse.map(([prefix]) => prefix),
  );
  if (strays.length > 0) {
    const defaults = strays.flatMap(([prefix]) => defaultOf(ctx, prefix) ?? []);
    const [first] = defaults.toSorted((a, b) => b.length - a.length);
    const description = strays.map(([prefix, count]) => `${count} under ${prefix}`).join(', ');
    const defaultNote = first === undefined ? '' : `; ${first} is the default prefix`;
    return fail('stray-keys', `keys have a prefix that is not in the cluster file: ${description}${defaultNote}`, evidence, {
      prefixes: Object.fromEntries(strays),
      isDefault: first !== undefined,
      ...omitUndefined({ default: first }),
      ...sharers,
      ...(yield* findStrayReader(ctx, [...declared])),
    });
  }
  const otherKeysNote = others === 0 ? '' : `; ${others} keys belong to other applications`;
  if (truncated === true) {
    const { maxScannedKeys } = ctx.cluster.limits;
    const reason = `Redis holds more keys than the ${maxScannedKeys} that were looked at, so undeclared prefixes are not covered${otherKeysNote}`;
    return undeclared('maxScannedKeys', reason, evidence, { because: 'sweep-truncated', ...sharers });
  }
  return pass(`every key of a node lies under a declared prefix${otherKeysNote}`, evidence, sharers);
}
