import type { RedisTarget } from '../../cluster-file/cluster.js';
import type { ProbeResult, TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, attempt, end, type Judging, together } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail, pass, skippedForMissingSetting, unknown, withData, worst } from '../core/results.js';
import { nameAsKey, sharedAcrossCases } from '../core/shared.js';
import { withoutResponse } from '../core/without-response.js';
import { toNode } from '../probes/http.js';
import { redisRequest } from '../probes/redis.js';
import { type CachedModel, cacheKeyEndpoint, responseKey } from '../scenarios/cache-endpoint.js';
import {
  anyPrefixScanRequest,
  type CachedChat,
  sendChatAndReadCache,
  TTL_KEY_MISSING,
  TTL_NO_EXPIRY,
  ttlOf,
  whyNoTtl,
} from '../scenarios/cached-chat.js';
import { sendAndJudgeChat } from '../scenarios/chat-result.js';
import { queryRedis } from '../scenarios/redis.js';
import type { SharedCacheKind } from './kind.js';
import { cacheWritingChats } from './writers.js';

// The write test of the shared cache: a chat through a node must leave an entry in Redis, under the expected key and with an acceptable TTL.
// - A "writer" is an identity and a model, taken from a declared route, whose chat should write such an entry.
// - A "bracket" is a probe with 2 steps: it sends the chat, and then reads the TTL of the expected Redis key.
// - A `Judging` function is a generator that yields requests to the runner, so `yield*` reads like `await`. `end` stops the test case with
//   a result, like `throw`, and `attempt` catches that.
// - `sharedAcrossCases` memoizes such a function, so that all test cases of a run share one execution for each node.

/** A chat through a node, with the Redis key that its response cache entry should have. */
export interface CacheWriteAttempt extends CachedChat {
  readonly writer: CachedModel;
  /** The provider's endpoint, which is part of the Redis key. */
  readonly endpoint: string;
  readonly key: string;
}

function* sendWriterChat(ctx: CheckContext, redis: RedisTarget, node: string, writer: CachedModel): Judging<CacheWriteAttempt> {
  const to = toNode(node);
  const { value: endpoint } = yield* cacheKeyEndpoint(ctx, node, writer);
  const key = responseKey(ctx, redis, { to, ...writer }, endpoint);
  return { writer, endpoint, key, ...(yield* sendChatAndReadCache(ctx, to, writer, [{ key, until: { kind: 'key-exists' } }])) };
}

/** Whether the chat completed, even if it was another check that sent it. */
function* hasCompleted(ctx: CheckContext, { chat, outcome }: CachedChat): Judging<boolean> {
  // If the bracket has no response, wait until all other test cases are idle (`afterAll`), and see whether one of them sent the same chat.
  // `chat.key` identifies the request in the run. It is not a Redis key.
  const wasSent = outcome.kind === 'answered' || (yield* afterAll()).get(chat.key) !== undefined;
  return wasSent && (yield* sendAndJudgeChat(ctx, chat)).status === 'pass';
}

/** Tries the writers in order. Returns the first chat that completes, or else the last one sent. Ends the test case if none can be sent. */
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

/** Looks for the entry under the default prefix and those of other environments. It is the fallback if Redis has too many keys to scan. */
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
    if (ttl !== undefined && ttl !== TTL_KEY_MISSING) return withData(judgeTtl(redis, node, ttl, evidence), { predicted: false });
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

/** Evaluates the entry that a chat left: the chat must have completed, and the entry must exist with an acceptable TTL. */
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
  if (completion.code === 'no-answer' || completion.status === 'not-evaluated') return completion;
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

/** The result of the write test on one node. */
export interface CacheWriteResult {
  readonly verdict: TestResult<SharedCacheKind>;
  /** The entry, which another node should serve. It is set only if the write test passed. */
  readonly entry?: CacheWriteAttempt;
}

/** A {@link CacheWriteResult} with the writers that were not tried. */
interface FirstWrite extends CacheWriteResult {
  readonly untried: readonly CachedModel[];
}

/** Runs the write test on a node, with the first of the writers whose chat completes. */
function* write(ctx: CheckContext, node: string, writers: readonly CachedModel[]): Judging<FirstWrite> {
  const { redis } = ctx.cluster;
  if (redis === undefined) end(skippedForMissingSetting('redis', 'no Redis is declared'));
  const entry = yield* firstToComplete(ctx, redis, node, writers);
  const verdict = yield* judgeEntry(ctx, redis, node, entry);
  const untried = writers.slice(writers.indexOf(entry.writer) + 1);
  return verdict.status === 'pass' ? { verdict, entry, untried } : { verdict, untried };
}

/** Like {@link write}, but returns the result instead of ending the test case early. */
function* tryWrite(ctx: CheckContext, node: string, writers: readonly CachedModel[]): Judging<FirstWrite> {
  const written = yield* attempt(write(ctx, node, writers));
  return written.kind === 'value' ? written.value : { verdict: written.verdict, untried: [] };
}

const firstWriteBy = sharedAcrossCases(nameAsKey, (ctx, node: string) => tryWrite(ctx, node, cacheWritingChats(ctx)));

/** The codes of a write that left an entry somewhere in the declared Redis. */
const FOUND_IN_REDIS: readonly CacheWriteResult['verdict']['code'][] = ['ok', 'key-elsewhere', 'ttl-missing', 'ttl-too-long'];

export const isInRedis = ({ verdict }: CacheWriteResult): boolean => FOUND_IN_REDIS.includes(verdict.code);

const isFirstWriteOfAnyNodeInRedis = sharedAcrossCases(
  // `sharedAcrossCases` memoizes by this string. It is constant, so this runs once for all test cases of a run.
  () => '',
  function* (ctx, _: undefined): Judging<boolean> {
    return (yield* together(probedNodes(ctx.cluster).map(({ id }) => firstWriteBy(ctx, id)))).some(isInRedis);
  },
);

/**
 * Sends a chat through a node, and judges the entry that it left in the declared Redis. A route can have `enable_response_cache: false`, so
 * if the first route leaves no entry on any node, the other routes decide.
 */
export const judgeCacheWrite = sharedAcrossCases(nameAsKey, function* (ctx, node: string): Judging<CacheWriteResult> {
  const first = yield* firstWriteBy(ctx, node);
  if (first.verdict.code !== 'key-nowhere' || (yield* isFirstWriteOfAnyNodeInRedis(ctx, undefined))) return first;
  const others = yield* together(first.untried.map((writer) => tryWrite(ctx, node, [writer])));
  return others.find(isInRedis) ?? first;
});
