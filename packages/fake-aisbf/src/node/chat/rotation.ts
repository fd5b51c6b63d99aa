import type { RotationConfig } from '../config.js';
import { messageOf } from '../http-error.js';
import type { FakeNode } from '../node.js';
import type { ProviderHandler } from '../provider-handler.js';
import { pythonJsonDumps } from '../python.js';
import { isDenial, isNonRetryable } from '../upstream-error.js';
import { readCached, writeCached } from './cached.js';
import type { Caller, ChatRequest, ChatResult } from './chat-types.js';
import { enterRoute, isRouteFailure } from './delegation.js';
import { withPromptSize } from './direct.js';
import { type FailoverNotice, failoverHeaders, failoverNotice, noticeChunk, withFailoverNotice } from './failover.js';
import { chatWithinLimit, exceeds, streamOfLongPrompt } from './long-prompts.js';
import { assertUsableLimits } from './member-values.js';
import { allAttemptsFailedResponse, maxAttempts, noProviderAvailableResponse } from './rotation-errors.js';
import { availableMembers, buildMember, type Candidate, orderByPriority, type RotationOwner } from './rotation-members.js';
import { recordEstimatedUsage, recordResponseUsage } from './usage.js';

/** Only the cache key of a chat with one named provider contains an endpoint. */
const NO_ENDPOINT = '';
const NO_ERROR = null;

export interface RotationChat {
  readonly node: FakeNode;
  readonly rotationId: string;
  readonly rotation: RotationConfig;
  readonly owner: RotationOwner;
  readonly request: ChatRequest;
  readonly caller: Caller;
}

interface Attempt {
  readonly chat: RotationChat;
  readonly candidate: Candidate;
  readonly provider: ProviderHandler;
  readonly notice: FailoverNotice | undefined;
  readonly startedAt: number;
}

const maxAttemptsPerModel = 2;

const usageDetailsOf = ({ chat, candidate, startedAt }: Attempt) => ({
  caller: chat.caller,
  providerId: candidate.provider,
  model: candidate.model,
  messages: chat.request.messages,
  startedAt,
  rotationId: chat.rotationId,
});

const requestLimitOf = ({ fields }: Candidate): number => Number(fields['max_request_tokens']) || 0;

async function attemptCompletion(attempt: Attempt): Promise<ChatResult> {
  const { chat, candidate, provider, notice } = attempt;
  const { node, request } = chat;
  const response = await chatWithinLimit(provider, { ...request, model: candidate.model }, requestLimitOf(candidate));
  const body = response.kind === 'dict' ? withPromptSize(response.body, request) : response.body;
  await provider.state.recordSuccess();
  await writeCached(node, request, NO_ENDPOINT, body);
  if (response.kind === 'object') return { kind: 'object', body };
  const bodyForClient = notice ? withFailoverNotice(body, notice) : body;
  // Real AISBF adds the notice to the object in its memory cache, so later cache hits include the notice. Hits in Redis do not.
  if (notice && node.responses.backend === 'memory') await writeCached(node, request, NO_ENDPOINT, bodyForClient);
  // Only completions that AISBF builds itself (`dict`) get a usage row here.
  await recordResponseUsage(node, usageDetailsOf(attempt), { kind: 'dict', body });
  return { kind: 'dict', body: bodyForClient };
}

async function* chunksOf(attempt: Attempt, first: IteratorResult<string>, laterChunks: AsyncIterator<string>): AsyncGenerator<string> {
  const { chat, candidate, provider, notice } = attempt;
  try {
    if (notice) yield noticeChunk(notice, candidate);
    // The release reads the SDK's synchronous stream as if it came from the broker.
    if (provider.config.type === 'coderai' && chat.node.quirks.has('sdk-streams-cut')) {
      await laterChunks.return?.();
      throw new TypeError("'async for' requires an object with __aiter__ method, got generator");
    }
    for (let next = first; !next.done; next = await laterChunks.next()) yield next.value;
    await provider.state.recordSuccess();
    await recordEstimatedUsage(chat.node, usageDetailsOf(attempt), NO_ERROR);
  } catch (error) {
    await provider.state.recordFailure();
    await recordEstimatedUsage(chat.node, usageDetailsOf(attempt), error instanceof Error ? error.name : 'Exception');
    yield `data: ${pythonJsonDumps({ error: messageOf(error) })}\n\n`;
  }
}

/** Reads the first chunk before the status is sent, so that a provider that fails immediately can still be replaced. */
async function attemptStream(attempt: Attempt): Promise<ChatResult> {
  const { chat, candidate, provider, notice } = attempt;
  const request = { ...chat.request, model: candidate.model };
  const limit = requestLimitOf(candidate);
  const chunks = (exceeds(request, limit) ? streamOfLongPrompt(provider, request, limit) : provider.stream(request))[
    Symbol.asyncIterator
  ]();
  const first = await chunks.next();
  await provider.state.recordSuccess();
  const headers = notice ? failoverHeaders(notice.metadata) : {};
  return { kind: 'stream', status: 200, headers, chunks: chunksOf(attempt, first, chunks) };
}

/** Returns whether the candidate is worth another attempt. */
async function recordError({ chat: { node }, provider: { state } }: Attempt, error: unknown): Promise<boolean> {
  if (node.quirks.has('denial-locks-provider') && isDenial(error)) await state.lock(error);
  if (isNonRetryable(error) || (node.quirks.has('unusable-member-skipped') && state.disabledReason())) return false;
  await state.recordFailure();
  return true;
}

async function tryCandidates(chat: RotationChat, startedAt: number): Promise<ChatResult> {
  const { node, rotation, owner, request } = chat;
  const failedChat = { node, rotationId: chat.rotationId, rotation, stream: request.stream };
  const { candidates, skipped } = await availableMembers(node, rotation, owner, request);
  const roundRobinKey = `${chat.rotationId}:${owner.ownerId ?? ''}`;
  const ordered = orderByPriority(node, roundRobinKey, candidates);
  const preferred = ordered[0];
  if (preferred === undefined) return noProviderAvailableResponse(failedChat, skipped);
  const exhaustedCandidates: Candidate[] = [];
  const failuresByCandidate = new Map<Candidate, number>();
  let lastError: string | null = null;
  for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
    const candidate = ordered.find((entry) => !exhaustedCandidates.includes(entry));
    if (candidate === undefined) break;
    if (candidate.route !== undefined) {
      const result = await owner.chatWithRoute?.(candidate.route, request).catch(messageOf);
      if (typeof result === 'object' && !isRouteFailure(result)) return result;
      lastError = typeof result === 'string' ? result : `delegated ${candidate.route.kind}:${candidate.route.id} returned a failure result`;
      exhaustedCandidates.push(candidate);
      continue;
    }
    const provider = await buildMember(node, candidate.provider, owner);
    if (provider === undefined || provider.state.disabledReason()) {
      // Earlier releases waste their remaining attempts on this candidate.
      if (node.quirks.has('unusable-member-skipped')) exhaustedCandidates.push(candidate);
      continue;
    }
    const notice = rotation.notify_on_failover ? failoverNotice(chat.rotationId, preferred, candidate) : undefined;
    const current: Attempt = { chat, candidate, provider, notice, startedAt };
    try {
      assertUsableLimits(candidate.fields);
      return await (request.stream ? attemptStream(current) : attemptCompletion(current));
    } catch (error) {
      lastError = messageOf(error);
      const failures = (failuresByCandidate.get(candidate) ?? 0) + 1;
      failuresByCandidate.set(candidate, failures);
      const isRetryable = await recordError(current, error);
      if (!isRetryable || failures >= maxAttemptsPerModel) exhaustedCandidates.push(candidate);
    }
  }
  const execution = { caller: chat.caller, providerId: 'rotation', model: chat.rotationId, messages: request.messages, startedAt };
  // The kind `selector` marks the usage row of a route, as opposed to the row of a provider call.
  await recordEstimatedUsage(node, { ...execution, rotationId: chat.rotationId, kind: 'selector' }, 'RotationFailure');
  return allAttemptsFailedResponse(
    failedChat,
    exhaustedCandidates.map((candidate) => candidate.model),
    lastError,
  );
}

/** @throws a plain error if one of the providers cannot be built */
export async function rotationChat(chat: RotationChat): Promise<ChatResult> {
  const startedAt = performance.now();
  const cached = await readCached(chat.node, chat.request, NO_ENDPOINT);
  if (cached) return { kind: 'dict', body: cached };
  return tryCandidates({ ...chat, request: enterRoute(chat.request, { kind: 'rotation', id: chat.rotationId }) }, startedAt);
}
