import { omitUndefined } from '../../model/omit-undefined.js';
import type { RedisRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, type Judging, observe, type Responses } from '../core/judging.js';
import { fail, pass, undeclared, unknown } from '../core/results.js';
import { redisRequest } from '../probes/redis.js';
import { toldByRedis } from '../scenarios/redis.js';
import { prefixesOf } from './declared.js';
import { findPossibleSharers } from './default-prefix.js';
import type { PrefixIsolationKind } from './kind.js';
import { strayReader } from './stray-reader.js';

const declaredPrefixes = (ctx: CheckContext): readonly string[] => [
  ...new Set([...(ctx.cluster.redis === undefined ? [] : prefixesOf(ctx.cluster.redis)), ...ctx.cluster.neighbours.flatMap(prefixesOf)]),
];

/** What nodes write, under whatever prefix. Keys of other applications on the same Redis are nobody's fault. */
const OF_NODES = String.raw`aisbf:|endpoint:.*\|model:|provider_models:|broker:(?:session|reply|request_queue)`;

function sweep(ctx: CheckContext, when: 'before' | 'after'): RedisRequest {
  const all = { name: 'count-by-prefix', prefixes: declaredPrefixes(ctx) } as const;
  return redisRequest({ ...all, like: OF_NODES }, when, all);
}

/** Whether a chat of ours has been answered: only then nodes have written what they write. */
function hasChatted(responses: Responses): boolean {
  for (const { question: request, outcome } of responses.all()) {
    if (request.kind === 'http' && request.chat !== undefined && outcome.kind === 'answered') return true;
  }
  return false;
}

/**
 * The contract's default that a stray prefix lies under, if it is not declared. The cache's default holds keys that repeat it (the
 * released software writes `P` + `aisbf:...`), so another environment below the same first segment is not taken for it.
 */
function defaultOf(ctx: CheckContext, stray: string): string | undefined {
  const { defaultResponsePrefix, defaultCachePrefix } = ctx.contract;
  const declared = declaredPrefixes(ctx);
  const under = (prefix: string): boolean => `${stray.replace(/:$/, '')}:`.startsWith(prefix);
  if (!declared.includes(defaultResponsePrefix) && under(defaultResponsePrefix)) return defaultResponsePrefix;
  if (!declared.includes(defaultCachePrefix) && under(defaultCachePrefix + defaultCachePrefix)) return defaultCachePrefix;
  return undefined;
}

/**
 * Keys of nodes under no declared prefix, by their first two segments: in one sweep at the beginning, and in one after the chats of all checks, because an
 * idle cluster's stray writers have written nothing yet.
 */
export function* judgeStrays(ctx: CheckContext): Judging<TestResult<PrefixIsolationKind>> {
  const before = sweep(ctx, 'before');
  yield* observe(before);
  const last = hasChatted(yield* afterAll()) ? sweep(ctx, 'after') : before;
  const { counts, others = 0, truncated } = yield* toldByRedis(last);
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
    const words = strays.map(([prefix, count]) => `${count} under ${prefix}`).join(', ');
    const said = first === undefined ? '' : `; ${first} is the default prefix`;
    return fail('stray-keys', `keys have a prefix that is not in the cluster file: ${words}${said}`, evidence, {
      prefixes: Object.fromEntries(strays),
      isDefault: first !== undefined,
      ...omitUndefined({ default: first }),
      ...sharers,
      ...(yield* strayReader(ctx, [...declared])),
    });
  }
  const ofOthers = others === 0 ? '' : `; ${others} keys belong to other applications`;
  if (truncated === true) {
    const { maxScannedKeys } = ctx.cluster.limits;
    const reason = `Redis holds more keys than the ${maxScannedKeys} that were looked at, so undeclared prefixes are not covered${ofOthers}`;
    return undeclared('maxScannedKeys', reason, evidence, { because: 'sweep-truncated', ...sharers });
  }
  return pass(`every key of a node lies under a declared prefix${ofOthers}`, evidence, sharers);
}
