import { httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { isResponseCacheInMysql } from '../../../engine/choices.js';
import { afterAll, type Judging, observe, type Responses } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { redisRequest } from '../../../engine/probes/redis.js';
import { fail, pass, skippedForMissingSetting, unknown } from '../../../engine/results.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { RedisRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { queryRedis } from '../shared-cache/redis.js';
import { prefixesOf } from './declared.js';
import { findPossibleSharers } from './default-prefix.js';
import type { PrefixIsolationKind } from './kind.js';
import { findStrayReader } from './stray-reader.js';

function declaredPrefixes({ cluster: { redis, neighbours } }: CheckContext): readonly string[] {
  const ourPrefixes = redis === undefined ? [] : prefixesOf(redis);
  return [...new Set([...ourPrefixes, ...neighbours.flatMap(prefixesOf)])];
}

/** Matches the keys that AISBF nodes write, under any prefix. Keys of other applications on the same Redis are ignored. */
const NODE_KEY_PATTERN = String.raw`aisbf:|endpoint:.*\|model:|provider_models:|broker:(?:session|reply|request_queue)`;

function countKeysRequest(ctx: CheckContext, when: 'before' | 'after'): RedisRequest {
  // The probe's id is derived from the command of earlier versions, which had no `like`. That way, stored records of old runs still match.
  const originalCommand = { name: 'count-by-prefix', prefixes: declaredPrefixes(ctx) } as const;
  return redisRequest({ ...originalCommand, like: NODE_KEY_PATTERN }, when, originalCommand);
}

/** Nodes write their keys only when they serve a chat. */
function hasChatted(responses: Responses): boolean {
  for (const { question, outcome } of responses.all()) {
    if (question.kind === 'http' && question.chat !== undefined && outcome.kind === 'answered') return true;
  }
  return false;
}

/** A node writes a key for each provider that it calls. If the responses are missing too, the nodes use another Redis altogether. */
function lacksProviderState(ctx: CheckContext, counts: Readonly<Record<string, number>>, responses: Responses): boolean {
  const { redis } = ctx.cluster;
  if (ctx.legacyStores || redis === undefined || probedNodes(ctx.cluster).length < 2) return false;
  const hasCompleted = httpExchanges(responses.all()).some(
    ({ request, reading }) => request.chat !== undefined && request.to.kind === 'node' && reading.meaning.code === 'completed',
  );
  const expectsResponses = redis.responseCache !== false && !isResponseCacheInMysql(ctx.cluster);
  const hasKeys = (prefix: string): boolean => (counts[prefix] ?? 0) > 0;
  return hasCompleted && !hasKeys(redis.cachePrefix) && (hasKeys(redis.responsePrefix) || !expectsResponses);
}

/** Returns the AISBF default prefix that a stray prefix starts with. A default that the cluster file declares does not count. */
function matchingDefaultPrefix(ctx: CheckContext, strayPrefix: string): string | undefined {
  const { defaultResponsePrefix, defaultCachePrefix } = ctx.contract;
  const declared = declaredPrefixes(ctx);
  const strayWithColon = strayPrefix.endsWith(':') ? strayPrefix : `${strayPrefix}:`;
  const isUnder = (prefix: string): boolean => strayWithColon.startsWith(prefix);
  if (!declared.includes(defaultResponsePrefix) && isUnder(defaultResponsePrefix)) return defaultResponsePrefix;
  // A node's keys start with its cache prefix and then `aisbf:`. The default cache prefix is `aisbf:` too, so it shows as `aisbf:aisbf:`.
  if (!declared.includes(defaultCachePrefix) && isUnder(defaultCachePrefix + defaultCachePrefix)) return defaultCachePrefix;
  return undefined;
}

/**
 * Finds stray keys, which nodes wrote under an undeclared prefix, and groups them by their first 2 segments. Redis is scanned at the start
 * and again after all chats, because a misconfigured node in an idle cluster has not written anything yet.
 */
export function* judgeStrayKeys(ctx: CheckContext): Judging<TestResult<PrefixIsolationKind>> {
  const firstScan = countKeysRequest(ctx, 'before');
  yield* observe(firstScan);
  const responses = yield* afterAll();
  const lastScan = hasChatted(responses) ? countKeysRequest(ctx, 'after') : firstScan;
  const { counts, others = 0, truncated } = yield* queryRedis(lastScan);
  const evidence = [lastScan.key];
  if (counts === undefined) return unknown('inconclusive', 'Redis did not list its keys', evidence, { because: 'foreign-answer' });
  const declared = new Set(declaredPrefixes(ctx));
  const inUse = Object.entries(counts).filter(([, count]) => count > 0);
  const strays = inUse.filter(([prefix]) => !declared.has(prefix));
  const prefixesInUse = inUse.map(([prefix]) => prefix);
  const sharers = yield* findPossibleSharers(ctx, prefixesInUse);
  if (strays.length > 0) {
    const defaults = strays.flatMap(([prefix]) => matchingDefaultPrefix(ctx, prefix) ?? []);
    const [longestDefault] = defaults.toSorted((a, b) => b.length - a.length);
    const description = strays.map(([prefix, count]) => `${count} under ${prefix}`).join(', ');
    const defaultNote = longestDefault === undefined ? '' : `; ${longestDefault} is the default prefix`;
    const strayReader = yield* findStrayReader(ctx, [...declared]);
    return fail('stray-keys', `keys have a prefix that is not in the cluster file: ${description}${defaultNote}`, evidence, {
      prefixes: Object.fromEntries(strays),
      isDefault: longestDefault !== undefined,
      ...omitUndefined({ default: longestDefault }),
      ...sharers,
      ...strayReader,
    });
  }
  const otherKeysNote = others === 0 ? '' : `; ${others} keys belong to other applications`;
  if (truncated === true) {
    const { maxScannedKeys } = ctx.cluster.limits;
    const reason = `Redis holds more keys than the ${maxScannedKeys} that were looked at, so undeclared prefixes are not covered${otherKeysNote}`;
    return skippedForMissingSetting('maxScannedKeys', reason, evidence, { because: 'sweep-truncated', ...sharers });
  }
  if (lacksProviderState(ctx, counts, responses))
    return fail(
      'no-provider-state',
      `after chats through the nodes, Redis has no key under ${ctx.cluster.redis?.cachePrefix}`,
      evidence,
      sharers,
    );
  return pass(`every key of a node lies under a declared prefix${otherKeysNote}`, evidence, sharers);
}
