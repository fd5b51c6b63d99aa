import { sendAndJudgeChat, sendForCompletion } from '../../../engine/chat/chat-result.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging, observe, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { toNode } from '../../../engine/probes/http.js';
import {
  fail,
  isSkippedForMissingSetting,
  needMissing,
  notApplicable,
  notEvaluated,
  pass,
  skippedForMissingSetting,
  unknown,
} from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { cacheKeyEndpoint, needsScanForKey } from './cache-endpoint.js';
import { TTL_KEY_MISSING, ttlOf } from './cached-chat.js';
import type { SharedCacheKind } from './kind.js';
import { type CacheWriteAttempt, type CacheWriteResult, judgeCacheWrite } from './write.js';

export const judgeCacheWriteOnAllNodes = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<ReadonlyMap<string, CacheWriteResult>> {
    const written = probedNodes(ctx.cluster).map(function* ({ id }): Judging<readonly [string, CacheWriteResult]> {
      return [id, yield* judgeCacheWrite(ctx, id)];
    });
    return new Map(yield* together(written));
  },
);

/** Returns the other nodes in ring order, starting after this one, so that each writer is read by a different node. */
function othersOf(ctx: CheckContext, node: string): readonly string[] {
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const index = nodes.indexOf(node);
  return [...nodes.slice(index + 1), ...nodes.slice(0, index)];
}

/** Redis rounds a TTL to whole seconds. */
const ROUNDING_MS = 500;

/** Whether the entry's TTL may have run out before the reader responded. */
function* mayHaveExpired(entry: CacheWriteAttempt, read: HttpRequest): Judging<boolean> {
  const ttl = ttlOf(entry) ?? TTL_KEY_MISSING;
  const ttlLookup = yield* observe(entry.bracket);
  const repeated = yield* observe(read);
  const earliestExpiryMs = ttlLookup.atMs + 1000 * ttl - ROUNDING_MS;
  return ttl >= 0 && repeated.atMs + repeated.durationMs >= earliestExpiryMs;
}

/** Sends the writer's exact prompt through another node, and judges whether that node serves the writer's completion. */
export function* judgeRepetition(
  ctx: CheckContext,
  node: string,
  writer: string,
  entry: CacheWriteAttempt,
): Judging<TestResult<SharedCacheKind>> {
  if (needsScanForKey(ctx, entry.writer.model))
    return skippedForMissingSetting('global', `${node} and ${writer} may have different endpoints for the provider`);
  const data = { writer };
  // The provider's endpoint is part of the cache key.
  const endpoint = yield* attempt(cacheKeyEndpoint(ctx, node, entry.writer));
  if (endpoint.kind === 'value' && endpoint.value.value !== entry.endpoint) {
    const reason = `${node} and ${writer} have different endpoints, so they share no entry of that provider`;
    const endpoints = [endpoint.value.value, entry.endpoint];
    const isIntended = ctx.cluster.acceptedDifferences?.some(
      ({ node: owner, to = '' }) => (owner === node || owner === writer) && endpoints.includes(to),
    );
    return (isIntended ? notApplicable : unknown)('inconclusive', reason, endpoint.value.evidence, {
      ...data,
      because: 'endpoint-differs',
    });
  }
  // The repetition keeps the settings with which the runner protects providers.
  const writersRequest = entry.chat;
  const { providers, sentinel } = writersRequest.chat ?? {};
  const group = sentinel === undefined ? {} : { sentinel };
  // A node adds its default limit after it has read the cache, so only a chat with that limit finds the entry.
  const maxTokens = (yield* judgeCacheWrite(ctx, writer)).verdict.data.defaultMaxTokens;
  if (maxTokens !== undefined && writersRequest.chat?.kind !== 'direct') {
    const reason = `only a chat with max_tokens ${maxTokens} finds the entry, and another member of the route may reject that field`;
    return notApplicable('inconclusive', reason, [writersRequest.key], data);
  }
  const request = chatRequest(ctx, { to: toNode(node), ...entry.writer, providers, maxTokens, ...group, promptOf: toNode(writer) });
  if (request === undefined) return notEvaluated('withheld', 'the chat cannot be repeated', [], { because: 'not-asked' });
  const chatResult = yield* sendAndJudgeChat(ctx, request);
  if (chatResult.code === 'no-answer' || chatResult.status === 'not-evaluated') return chatResult;
  const evidence = [request.key, writersRequest.key];
  const writersCompletion = yield* sendForCompletion(writersRequest);
  const readersCompletion = yield* sendForCompletion(request);
  if (writersCompletion === undefined || readersCompletion === undefined)
    return unknown('inconclusive', `the repeated chat through ${node} did not complete: ${chatResult.reason}`, evidence, {
      ...data,
      because: 'chat-not-completed',
      chat: chatResult.code,
    });
  // Some providers derive the id from the current second, so the text must match too.
  const hasSameId = writersCompletion.id !== undefined && writersCompletion.id === readersCompletion.id;
  if (hasSameId && writersCompletion.text === readersCompletion.text)
    return pass(`${node} serves the completion that ${writer} cached`, evidence, data);
  if (yield* mayHaveExpired(entry, request))
    return notApplicable('inconclusive', `the entry of ${writer} expired before ${node} could read it`, evidence, {
      ...data,
      because: 'expired',
    });
  return fail('not-served-from-cache', `${node} calls the provider again for a response that ${writer} has cached`, evidence, data);
}

export function* judgeRead(ctx: CheckContext, node: string): Judging<TestResult<SharedCacheKind>> {
  const writeResults = yield* judgeCacheWriteOnAllNodes(ctx, undefined);
  const otherNodes = othersOf(ctx, node);
  for (const writer of otherNodes) {
    const entry = writeResults.get(writer)?.entry;
    if (entry !== undefined) return yield* judgeRepetition(ctx, node, writer, entry);
  }
  // If no other node could write because the cluster file lacks a key, the read test gets the same result.
  const results = otherNodes.flatMap((writer) => writeResults.get(writer)?.verdict ?? []);
  const [first] = results;
  if (first !== undefined && results.every(isSkippedForMissingSetting)) return first;
  return needMissing('another writer', `no other node wrote a cache entry that ${node} could read`);
}
