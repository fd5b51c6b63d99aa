import { httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { isResponseCacheInMysql } from '../../../engine/choices.js';
import { afterAll, type Judging, observe, type Responses } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { redisRequest } from '../../../engine/probes/redis.js';
import { fail, pass, skippedForMissingSetting, unknown } from '../../../engine/results.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { RedisRequest } from '../../../model/probe-request.js';
import { queryRedis } from '../shared-cache/redis.js';
import { prefixesOf } from './declared.js';
import { findPossibleSharers } from './default-prefix.js';
import type { PrefixResult } from './kind.js';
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
  for (const { question: probe, outcome } of responses.all()) {
    const isChat = probe.kind === 'http' && probe.chat !== undefined;
    if (isChat && outcome.kind === 'answered') return true;
  }
  return false;
}

function hasAnyNodeCompletedChat(responses: Responses): boolean {
  const chats = httpExchanges(responses.all()).filter(({ request }) => request.chat !== undefined && request.to.kind === 'node');
  return chats.some(({ reading }) => reading.meaning.code === 'completed');
}

/**
 * Whether the nodes keep the state of their providers outside the declared Redis. A node writes a key for each provider that it calls, so
 * our cache prefix must have keys after a completed chat.
 *
 * @example Chats completed, and Redis has cached responses but no other key under `aisbf:prod:`. The nodes' `cache` is not this Redis.
 */
function lacksProviderState(ctx: CheckContext, counts: Readonly<Record<string, number>>, responses: Responses): boolean {
  const { redis } = ctx.cluster;
  // The record of an older version (`legacyStores`) is not judged by this rule.
  if (redis === undefined || ctx.legacyStores) return false;
  // A single node has no other node to share its state with.
  if (probedNodes(ctx.cluster).length < 2) return false;
  const hasKeys = (prefix: string): boolean => (counts[prefix] ?? 0) > 0;
  if (hasKeys(redis.cachePrefix)) return false;
  // If the responses are missing too, the nodes use another Redis altogether, which the check `shared-cache` reports.
  const expectsResponses = redis.responseCache !== false && !isResponseCacheInMysql(ctx.cluster);
  if (expectsResponses && !hasKeys(redis.responsePrefix)) return false;
  return hasAnyNodeCompletedChat(responses);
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
 * Decides whether Redis has stray keys, which nodes wrote under an undeclared prefix. They are grouped by their first 2 segments. Redis is
 * scanned at the start and again after all chats, because a misconfigured node in an idle cluster has not written anything yet.
 *
 * @example `aisbf:prod:` is declared and has 5 keys, and 2 more keys of a node are under `old:aisbf:`. The result is `stray-keys`.
 */
export function* judgeStrayKeys(ctx: CheckContext): Judging<PrefixResult> {
  const firstScan = countKeysRequest(ctx, 'before');
  yield* observe(firstScan);
  const responses = yield* afterAll();
  const lastScan = hasChatted(responses) ? countKeysRequest(ctx, 'after') : firstScan;
  const { counts, others = 0, truncated } = yield* queryRedis(lastScan);
  const evidence = [lastScan.key];
  // `foreign-answer` means that the response is not of the expected kind.
  if (counts === undefined) return unknown('inconclusive', 'Redis did not list its keys', evidence, { because: 'foreign-answer' });
  const inUse = Object.entries(counts).filter(([, count]) => count > 0);
  const prefixesInUse = inUse.map(([prefix]) => prefix);
  // Every result also names the environments that may share AISBF's default response prefix with us. They cause a warning, and no failure.
  const sharers = yield* findPossibleSharers(ctx, prefixesInUse);

  const declared = new Set(declaredPrefixes(ctx));
  const strays = inUse.filter(([prefix]) => !declared.has(prefix));
  if (strays.length > 0) return yield* strayKeysFailure(ctx, strays, evidence, sharers);

  const otherKeysNote = others === 0 ? '' : `; ${others} keys belong to other applications`;
  if (truncated === true) {
    const { maxScannedKeys } = ctx.cluster.limits;
    const reason = `Redis holds more keys than the ${maxScannedKeys} that were scanned, so undeclared prefixes are not covered${otherKeysNote}`;
    return skippedForMissingSetting('maxScannedKeys', reason, evidence, { because: 'sweep-truncated', ...sharers });
  }
  if (lacksProviderState(ctx, counts, responses)) {
    const reason = `after chats through the nodes, Redis has no key under ${ctx.cluster.redis?.cachePrefix}`;
    return fail('no-provider-state', reason, evidence, sharers);
  }
  return pass(`all keys of the nodes have a declared prefix${otherKeysNote}`, evidence, sharers);
}

/** Builds the failure. It says whether a stray prefix is a default of AISBF, and which of our nodes uses one, if that can be measured. */
function* strayKeysFailure(
  ctx: CheckContext,
  strays: readonly (readonly [prefix: string, keyCount: number])[],
  evidence: readonly string[],
  sharers: PrefixResult['data'],
): Judging<PrefixResult> {
  const defaults = strays.flatMap(([prefix]) => matchingDefaultPrefix(ctx, prefix) ?? []);
  const [longestDefault] = defaults.toSorted((a, b) => b.length - a.length);
  const description = strays.map(([prefix, count]) => `${count} under ${prefix}`).join(', ');
  const defaultNote = longestDefault === undefined ? '' : `; ${longestDefault} is the default prefix`;
  const strayReader = yield* findStrayReader(ctx, declaredPrefixes(ctx));
  return fail('stray-keys', `keys have a prefix that is not in the cluster file: ${description}${defaultNote}`, evidence, {
    prefixes: Object.fromEntries(strays),
    isDefault: longestDefault !== undefined,
    ...omitUndefined({ default: longestDefault }),
    ...sharers,
    ...strayReader,
  });
}
