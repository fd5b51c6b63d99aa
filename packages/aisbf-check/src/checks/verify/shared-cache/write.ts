import { isEqual, zip } from 'es-toolkit';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, end, type Judging, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { skippedForMissingSetting } from '../../../engine/results.js';
import { nameAsKey, oncePerRun, sharedAcrossCases } from '../../../engine/shared.js';
import type { CacheableCall } from './cache-endpoint.js';
import { cacheWritingChats, MAX_ROUTES_TO_TRY, mayUseControlChats } from './cache-writing-chats.js';
import { judgeEntry } from './judge-entry.js';
import type { CacheResult } from './kind.js';
import { chatsOfWorkingMembers, lacksChat } from './working-members.js';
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
  const ofControl = (yield* passedWritesOfControls(ctx))?.get(node);
  if (ofControl !== undefined) return ofControl;
  const first = yield* firstWriteTest(ctx, node);
  if (lacksChat(first.result)) return (yield* testWithWorkingMember(ctx, node)) ?? first;
  const isEntryMissing = first.result.code === 'key-nowhere';
  if (!isEntryMissing) return first;
  // An entry of another node shows that the route is cached, so this node is at fault.
  if (yield* hasAnyNodeCachedFirstRoute(ctx)) return first;
  const onOtherRoutes = yield* together(first.untried.map((call) => runWriteTest(ctx, node, [call])));
  return onOtherRoutes.find(isInRedis) ?? first;
});

/** Returns nothing unless one member's control chats left entries that every node can read. In any doubt, the route itself is tested. */
const passedWritesOfControls = oncePerRun(function* (ctx): Judging<ReadonlyMap<string, WriteTest | undefined> | undefined> {
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const [call] = mayUseControlChats(ctx) ? yield* chatsOfWorkingMembers(ctx, nodes[0] ?? '') : [];
  if (call === undefined) return undefined;
  const tests = yield* together(nodes.map((node) => judgeWriteOfMember(ctx, node, call)));
  const endpoints = new Set(tests.map((test) => test?.entry?.endpoint));
  return endpoints.size === 1 && !endpoints.has(undefined) ? new Map(zip(nodes, tests)) : undefined;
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

/** Tests a node on which no route completed a chat. Returns undefined if no member that works can show where the node caches. */
function* testWithWorkingMember(ctx: CheckContext, node: string): Judging<WriteTest | undefined> {
  let withoutEntry: WriteTest | undefined;
  for (const call of (yield* chatsOfWorkingMembers(ctx, node)).slice(0, MAX_ROUTES_TO_TRY)) {
    const test = yield* runWriteTest(ctx, node, [call]);
    if (lacksChat(test.result)) continue;
    if (test.result.code !== 'key-nowhere') return test;
    // A provider can disable caching too, so the same chat on the other nodes is the control.
    const controls = yield* together(probedNodes(ctx.cluster).map(({ id }) => judgeWriteOfMember(ctx, id, call)));
    if (controls.some((control) => control !== undefined && isInRedis(control))) return test;
    withoutEntry ??= test;
  }
  if (withoutEntry === undefined) return undefined;
  // If a node caches the route but none caches these members, their missing entries say nothing about this node.
  return (yield* hasAnyNodeCachedFirstRoute(ctx)) ? undefined : withoutEntry;
}

/** Looks for the entry of a member's control chat. Returns undefined unless that chat has completed through this node. */
export function* judgeWriteOfMember(ctx: CheckContext, node: string, call: CacheableCall): Judging<WriteTest | undefined> {
  const hasCompleted = (yield* chatsOfWorkingMembers(ctx, node)).some((completed) => isEqual(completed, call));
  return hasCompleted ? yield* runWriteTest(ctx, node, [call]) : undefined;
}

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
  const untried = calls.slice(calls.findIndex(({ model }) => model === entry.call.model) + 1);
  return result.status === 'pass'
    ? { result, entry: { ...entry, defaultMaxTokens: result.data.defaultMaxTokens }, untried }
    : { result, untried };
}
