import type { ProviderConfig } from '../config.js';
import { admitDirectCall, failedCallError, forwards429, lockedBody, locksOnDirectCall } from '../direct-calls.js';
import { messageOf } from '../http-error.js';
import type { JsonObject } from '../json.js';
import { endpointOf, type FakeNode } from '../node.js';
import { buildProvider, type ProviderHandler } from '../provider-handler.js';
import { pythonJsonDumps } from '../python.js';
import { readCached, writeCached } from './cached.js';
import { type Caller, type ChatRequest, type ChatResponse, type ChatResult, estimateTokens } from './chat-types.js';
import { chatWithinLimit } from './long-prompts.js';
import { recordEstimatedUsage, recordResponseUsage } from './usage.js';

/** A chat that names one provider directly, instead of a route that chooses among several. */
export interface DirectChat {
  readonly node: FakeNode;
  readonly providerId: string;
  /** The id of the user who owns the provider, or null for a global provider. */
  readonly ownerId: number | null;
  /** The provider's configuration as the node first read it. Its endpoint is part of the cache key. */
  readonly cachedConfig: ProviderConfig | undefined;
  readonly request: ChatRequest;
  /** Null if the node sends the chat for its own purposes, to let a model choose a route. No usage is recorded then. */
  readonly caller: Caller | null;
}

async function requireEnabledProvider(chat: DirectChat): Promise<ProviderHandler> {
  const { node, providerId, ownerId } = chat;
  const provider = await buildProvider(node, providerId, ownerId);
  admitDirectCall(node, provider);
  return provider;
}

async function recordError(node: FakeNode, provider: ProviderHandler, error: unknown): Promise<void> {
  if (locksOnDirectCall(node, provider, error)) await provider.state.lock(error);
  else if (!provider.state.excuses(error)) await provider.state.recordFailure();
}

/** Adds the size of the prompt, which AISBF reports in the completions that it builds itself. */
export const withPromptSize = (body: JsonObject, request: ChatRequest): JsonObject => ({
  ...body,
  usage: { ...(typeof body['usage'] === 'object' ? body['usage'] : {}), effective_context: estimateTokens(request.messages) },
});

function withoutPrefix(request: ChatRequest, providerId: string): ChatRequest {
  const { model } = request;
  return model?.startsWith(`${providerId}/`) ? { ...request, model: model.slice(providerId.length + 1) } : request;
}

/** @throws HttpError if the node refuses the call or the provider fails; a plain error if the provider cannot be built */
export async function directChat(chat: DirectChat): Promise<ChatResponse> {
  const { node, providerId, caller, request } = chat;
  const startedAt = performance.now();
  const endpoint = endpointOf(chat.cachedConfig);
  const requestForCache = withoutPrefix(request, providerId);
  const cached = await readCached(node, requestForCache, endpoint);
  if (cached) return { kind: 'dict', body: cached };
  const provider = await requireEnabledProvider(chat);
  const usageDetails = caller && { caller, providerId, model: request.model ?? 'unknown', messages: request.messages, startedAt };
  try {
    const { models, default_max_request_tokens } = provider.config;
    const limit = models?.find(({ name }) => name === request.model)?.max_request_tokens || default_max_request_tokens || 0;
    const response = await chatWithinLimit(provider, request, limit);
    const result = response.kind === 'dict' ? { ...response, body: withPromptSize(response.body, request) } : response;
    await writeCached(node, requestForCache, endpoint, result.body);
    await provider.state.recordSuccess();
    if (usageDetails) await recordResponseUsage(node, usageDetails, result);
    return { ...result, executed: true };
  } catch (cause) {
    if (!forwards429(node, cause)) await recordError(node, provider, cause);
    if (usageDetails) await recordEstimatedUsage(node, usageDetails, cause instanceof Error ? cause.name : 'Exception');
    throw failedCallError(node, provider, cause);
  }
}

async function* directChunks(chat: DirectChat, provider: ProviderHandler): AsyncGenerator<string> {
  const { node, providerId, caller, request } = chat;
  const usageDetails = caller && {
    caller,
    providerId,
    model: request.model ?? 'unknown',
    messages: request.messages,
    startedAt: performance.now(),
  };
  try {
    yield* provider.stream(request);
    await provider.state.recordSuccess();
    const errorType = null;
    if (usageDetails) await recordEstimatedUsage(node, usageDetails, errorType);
  } catch (error) {
    await recordError(node, provider, error);
    if (usageDetails) await recordEstimatedUsage(node, usageDetails, error instanceof Error ? error.name : 'Exception');
    // The status has already been sent, so only this event shows the failure to the client.
    const event = locksOnDirectCall(node, provider, error) ? lockedBody(providerId) : { error: messageOf(error) };
    yield `data: ${pythonJsonDumps(event)}\n\n`;
  }
}

/** Handles a streamed chat with one provider. It is never cached, and its status is 200 even if the provider fails. */
export async function directStream(chat: DirectChat): Promise<Extract<ChatResult, { kind: 'stream' }>> {
  const provider = await requireEnabledProvider(chat);
  return { kind: 'stream', status: 200, chunks: directChunks(chat, provider) };
}
