import type { CheckContext } from '../../../engine/check.js';
import { attempt, end, type Judging, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { skippedForMissingSetting } from '../../../engine/results.js';
import { nameAsKey, oncePerRun, sharedAcrossCases } from '../../../engine/shared.js';
import type { CacheableCall } from './cache-endpoint.js';
import { cacheWritingChats } from './cache-writing-chats.js';
import { judgeEntry } from './judge-entry.js';
import type { CacheResult } from './kind.js';
import { type CacheWriteAttempt, sendUntilOneCompletes } from './write-attempt.js';

/** The write test sends a chat through a node, and looks for the cached response in Redis. */
export interface WriteTest {
  readonly result: CacheResult;
  /** The chat whose cached response another node should serve. It is set only if the test passed. */
  readonly entry?: CacheWriteAttempt;
  /** The routes are tried until a chat completes. These are the chats on the remaining routes. */
  readonly untried: readonly CacheableCall[];
}

/**
 * Decides whether a node writes responses to the declared Redis. It runs once for each node.
 * A route can disable caching with `enable_response_cache: false`. So if the first route leaves an entry on no node, the others are tried.
 *
 * @example `alpha/chat-model` leaves no entry through `aisbf-3`. If it leaves one through `aisbf-1`, then `aisbf-3` fails with `key-nowhere`.
 * If it leaves none on any node, and `beta/chat-model` leaves one through `aisbf-3`, that entry is judged instead.
 */
export const judgeCacheWrite = sharedAcrossCases(nameAsKey, function* (ctx, node: string): Judging<WriteTest> {
  const first = yield* firstWriteTest(ctx, node);
  const isEntryMissing = first.result.code === 'key-nowhere';
  if (!isEntryMissing) return first;
  // An entry of another node shows that the route is cached, so this node is at fault.
  if (yield* hasAnyNodeCachedFirstRoute(ctx)) return first;
  const onOtherRoutes = yield* together(first.untried.map((call) => runWriteTest(ctx, node, [call])));
  return onOtherRoutes.find(isInRedis) ?? first;
});

/** Returns the write test of every node, by the node's id. */
export const judgeCacheWriteOnAllNodes = oncePerRun(function* (ctx): Judging<ReadonlyMap<string, WriteTest>> {
  const tests = probedNodes(ctx.cluster).map(function* ({ id }): Judging<readonly [string, WriteTest]> {
    return [id, yield* judgeCacheWrite(ctx, id)];
  });
  return new Map(yield* together(tests));
});

/** The codes of a write that left an entry somewhere in the declared Redis, even if its prefix or TTL is wrong. */
const FOUND_IN_REDIS: readonly CacheResult['code'][] = ['ok', 'key-elsewhere', 'ttl-missing', 'ttl-too-long'];

export const isInRedis = ({ result }: WriteTest): boolean => FOUND_IN_REDIS.includes(result.code);

/** Tests a node with the first route whose chat completes. It runs once for each node. */
const firstWriteTest = sharedAcrossCases(nameAsKey, (ctx, node: string) => runWriteTest(ctx, node, cacheWritingChats(ctx)));

const hasAnyNodeCachedFirstRoute = oncePerRun(function* (ctx): Judging<boolean> {
  const tests = yield* together(probedNodes(ctx.cluster).map(({ id }) => firstWriteTest(ctx, id)));
  return tests.some(isInRedis);
});

/** `end(result)` would stop the test case that called this, which may be that of another node. So it is caught, and becomes the result. */
function* runWriteTest(ctx: CheckContext, node: string, calls: readonly CacheableCall[]): Judging<WriteTest> {
  const test = yield* attempt(sendAndJudgeEntry(ctx, node, calls));
  return test.kind === 'value' ? test.value : { result: test.verdict, untried: [] };
}

function* sendAndJudgeEntry(ctx: CheckContext, node: string, calls: readonly CacheableCall[]): Judging<WriteTest> {
  const { redis } = ctx.cluster;
  if (redis === undefined) end(skippedForMissingSetting('redis', 'no Redis is declared'));
  const entry = yield* sendUntilOneCompletes(ctx, redis, node, calls);
  const result = yield* judgeEntry(ctx, redis, node, entry);
  const untried = calls.slice(calls.indexOf(entry.call) + 1);
  return result.status === 'pass' ? { result, entry, untried } : { result, untried };
}
