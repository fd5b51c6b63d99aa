import { pick } from 'es-toolkit';
import type { RedisTarget } from '../../../cluster-file/cluster.js';
import { sendAndJudgeChat } from '../../../engine/chat/chat-result.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, attempt, end, type Judging, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import { redisRequest } from '../../../engine/probes/redis.js';
import { fail, pass, skippedForMissingSetting, unknown, withData, worst } from '../../../engine/results.js';
import { nameAsKey, sharedAcrossCases } from '../../../engine/shared.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { ProbeResult, TestResult } from '../../../model/test-result.js';
import { type CachedModel, cacheKeyEndpoint, needsScanForKey, responseKey } from './cache-endpoint.js';
import { cacheWritingChats } from './cache-writing-chats.js';
import {
  anyPrefixScanRequest,
  type CachedChat,
  sendChatAndReadCache,
  TTL_KEY_MISSING,
  TTL_NO_EXPIRY,
  ttlOf,
  whyNoTtl,
} from './cached-chat.js';
import type { SharedCacheKind } from './kind.js';
import { queryRedis } from './redis.js';

/** A chat through a node, with the Redis key that its response cache entry should have. */
export interface CacheWriteAttempt extends CachedChat {
  /** The identity and the model of the chat, taken from a declared route. */
  readonly writer: CachedModel;
  /** The provider's endpoint, which is part of the Redis key. */
  readonly endpoint: string;
  readonly key: string;
}

function* sendWriterChat(ctx: CheckContext, redis: RedisTarget, node: string, writer: CachedModel): Judging<CacheWriteAttempt> {
  const to = toNode(node);
  const endpoint = needsScanForKey(ctx, writer.model) ? '' : (yield* cacheKeyEndpoint(ctx, node, writer)).value;
  const key = responseKey(ctx, redis, { to, ...writer }, endpoint);
  return { writer, endpoint, key, ...(yield* sendChatAndReadCache(ctx, to, writer, [{ key, until: { kind: 'key-exists' } }])) };
}

/** This reads the response of the chat that was already sent, and sends no new one. */
function* hasCompleted(ctx: CheckContext, { chat, outcome }: CachedChat): Judging<boolean> {
  if (outcome.kind !== 'answered') {
    // The attempt failed, possibly before its chat was sent. Another test case may send the same chat, so wait until all are idle.
    const responses = yield* afterAll();
    if (responses.get(chat.key) === undefined) return false;
  }
  const chatResult = yield* sendAndJudgeChat(ctx, chat);
  return chatResult.status === 'pass';
}

/** Sends the chat of each writer until one completes, and returns the last attempt. Ends the test case if no chat can be sent. */
function* firstToComplete(
  ctx: CheckContext,
  redis: RedisTarget,
  node: string,
  writers: readonly CachedModel[],
): Judging<CacheWriteAttempt> {
  let lastAttempt: CacheWriteAttempt | undefined;
  let whyNoneSent: ProbeResult = skippedForMissingSetting('routes', 'no declared route leads to a completion that could be cached');
  for (const writer of writers) {
    const tried = yield* attempt(sendWriterChat(ctx, redis, node, writer));
    if (tried.kind === 'ended') {
      whyNoneSent = worst([tried.verdict, whyNoneSent]) ?? whyNoneSent;
      continue;
    }
    lastAttempt = tried.value;
    if (yield* hasCompleted(ctx, lastAttempt)) break;
  }
  return lastAttempt ?? end(whyNoneSent);
}

function judgeTtl(redis: RedisTarget, node: string, ttl: number, evidence: readonly string[]): TestResult<SharedCacheKind> {
  const max = redis.maxTtlSeconds;
  if (ttl === TTL_NO_EXPIRY) return fail('ttl-missing', `the entry of a chat through ${node} never expires`, evidence, { max });
  if (ttl > max)
    return fail('ttl-too-long', `the entry of a chat through ${node} lives ${ttl} s, more than ${max} s`, evidence, { ttl, max });
  return pass(`a chat through ${node} is cached under ${redis.responsePrefix} for ${ttl} s`, evidence, { ttl });
}

/** Looks for the entry under the default prefix and the prefixes of other environments. This is the fallback if Redis is too large to scan. */
function* findUnderKnownPrefixes(ctx: CheckContext, redis: RedisTarget, key: string): Judging<string | undefined> {
  const knownPrefixes = [
    ctx.contract.defaultResponsePrefix,
    ...ctx.cluster.neighbours.flatMap(({ responsePrefix }) => responsePrefix ?? []),
  ];
  for (const prefix of new Set(knownPrefixes)) {
    if (prefix === redis.responsePrefix) continue;
    const { ttl } = yield* queryRedis(redisRequest({ name: 'ttl', key: prefix + key.slice(redis.responsePrefix.length) }));
    if (ttl !== undefined && ttl !== TTL_KEY_MISSING) return prefix;
  }
  return undefined;
}

const LIMIT_IN_KEY = /\|max_tokens:(\d+)$/;

function addedLimitIn(foundKey: string, expectedKey: string): { readonly defaultMaxTokens?: number } {
  const limit = LIMIT_IN_KEY.exec(foundKey)?.[1];
  return limit === undefined || LIMIT_IN_KEY.test(expectedKey) ? {} : { defaultMaxTokens: Number(limit) };
}

/** Judges an entry that is not under the expected key. It may be under another key, under another prefix, or nowhere. */
function* judgeAbsent(
  ctx: CheckContext,
  redis: RedisTarget,
  node: string,
  { bracket, chat, key }: CacheWriteAttempt,
): Judging<TestResult<SharedCacheKind>> {
  const scan = anyPrefixScanRequest(key);
  const { keys = [], truncated } = yield* queryRedis(scan);
  const evidence = [bracket.key, chat.key, scan.key];
  const expectedPrefix = redis.responsePrefix;
  const keyUnderPrefix = keys.find((one) => one.startsWith(expectedPrefix));
  if (keyUnderPrefix !== undefined) {
    const ttlResponse = yield* attempt(queryRedis(redisRequest({ name: 'ttl', key: keyUnderPrefix })));
    const ttl = ttlResponse.kind === 'value' ? ttlResponse.value.ttl : undefined;
    if (ttl !== undefined && ttl !== TTL_KEY_MISSING)
      return withData(judgeTtl(redis, node, ttl, evidence), { predicted: false, ...addedLimitIn(keyUnderPrefix, key) });
  }
  const keyUnderOtherPrefix = keys.find((one) => !one.startsWith(expectedPrefix));
  if (keyUnderOtherPrefix !== undefined) {
    // After its prefix, the Redis key of every cached response begins with `endpoint:`.
    const foundUnder = keyUnderOtherPrefix.split('endpoint:')[0] ?? '';
    const isDefault = foundUnder === ctx.contract.defaultResponsePrefix;
    const reason = `a chat through ${node} is cached under ${foundUnder} instead of ${expectedPrefix}`;
    return fail('key-elsewhere', reason, evidence, { foundUnder, expectedPrefix, isDefault });
  }
  if (truncated === true) {
    const foundUnder = yield* findUnderKnownPrefixes(ctx, redis, key);
    if (foundUnder === undefined)
      return unknown('inconclusive', 'Redis has more keys than one scan covers', evidence, { because: 'sweep-truncated' });
    const reason = `a chat through ${node} is cached under ${foundUnder} instead of ${expectedPrefix}`;
    return fail('key-elsewhere', reason, evidence, {
      foundUnder,
      expectedPrefix,
      isDefault: foundUnder === ctx.contract.defaultResponsePrefix,
    });
  }
  return fail('key-nowhere', `a chat through ${node} left no entry in the declared Redis`, evidence, { expectedPrefix });
}

function* judgeEntry(
  ctx: CheckContext,
  redis: RedisTarget,
  node: string,
  attempted: CacheWriteAttempt,
): Judging<TestResult<SharedCacheKind>> {
  const { bracket, chat, outcome } = attempted;
  const noResponse = withoutResponse(bracket, outcome);
  if (noResponse !== undefined) return noResponse;
  const completion = yield* sendAndJudgeChat(ctx, chat);
  // A chat that got no response may be waiting for its provider, so the result names the possible ones.
  if (completion.code === 'no-answer') return { ...completion, factors: pick(chat.factors, ['provider', 'candidates']) };
  if (completion.status === 'not-evaluated') return completion;
  const evidence = [bracket.key, chat.key];
  if (completion.status !== 'pass')
    return unknown('inconclusive', `no chat through ${node} completed: ${completion.reason}`, evidence, {
      because: 'chat-not-completed',
      chat: completion.code,
    });
  const ttl = ttlOf(attempted);
  if (ttl === undefined) return whyNoTtl(attempted);
  if (ttl === TTL_KEY_MISSING) return yield* judgeAbsent(ctx, redis, node, attempted);
  return judgeTtl(redis, node, ttl, evidence);
}

export interface CacheWriteResult {
  readonly verdict: TestResult<SharedCacheKind>;
  /** The entry, which another node should serve. It is set only if the write test passed. */
  readonly entry?: CacheWriteAttempt;
}

interface FirstWrite extends CacheWriteResult {
  readonly untried: readonly CachedModel[];
}

function* runWriteTest(ctx: CheckContext, node: string, writers: readonly CachedModel[]): Judging<FirstWrite> {
  const { redis } = ctx.cluster;
  if (redis === undefined) end(skippedForMissingSetting('redis', 'no Redis is declared'));
  const entry = yield* firstToComplete(ctx, redis, node, writers);
  const verdict = yield* judgeEntry(ctx, redis, node, entry);
  const untried = writers.slice(writers.indexOf(entry.writer) + 1);
  return verdict.status === 'pass' ? { verdict, entry, untried } : { verdict, untried };
}

/** Like {@link runWriteTest}, but returns the result instead of ending the test case early. */
function* tryWriteTest(ctx: CheckContext, node: string, writers: readonly CachedModel[]): Judging<FirstWrite> {
  const written = yield* attempt(runWriteTest(ctx, node, writers));
  return written.kind === 'value' ? written.value : { verdict: written.verdict, untried: [] };
}

const firstWriteBy = sharedAcrossCases(nameAsKey, (ctx, node: string) => tryWriteTest(ctx, node, cacheWritingChats(ctx)));

/** The codes of a write that left an entry somewhere in the declared Redis. */
const FOUND_IN_REDIS: readonly CacheWriteResult['verdict']['code'][] = ['ok', 'key-elsewhere', 'ttl-missing', 'ttl-too-long'];

export const isInRedis = ({ verdict }: CacheWriteResult): boolean => FOUND_IN_REDIS.includes(verdict.code);

const isFirstWriteOfAnyNodeInRedis = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<boolean> {
    return (yield* together(probedNodes(ctx.cluster).map(({ id }) => firstWriteBy(ctx, id)))).some(isInRedis);
  },
);

/**
 * Sends a chat through a node, and judges the entry that the chat left in the declared Redis. A route can disable caching with
 * `enable_response_cache: false`. So if the first writer leaves no entry on any node, the remaining writers are tried.
 */
export const judgeCacheWrite = sharedAcrossCases(nameAsKey, function* (ctx, node: string): Judging<CacheWriteResult> {
  const first = yield* firstWriteBy(ctx, node);
  if (first.verdict.code !== 'key-nowhere' || (yield* isFirstWriteOfAnyNodeInRedis(ctx, undefined))) return first;
  const furtherWrites = yield* together(first.untried.map((writer) => tryWriteTest(ctx, node, [writer])));
  return furtherWrites.find(isInRedis) ?? first;
});
