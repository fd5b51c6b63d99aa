import type { ChatRequest, ChatResponse } from '../chat/chat-types.js';
import { isObject, type Json, type JsonObject, member, textOf } from '../json.js';
import { dumps } from '../python.js';
import { jsonErrorText } from '../python-json.js';
import type { UpstreamCall, UpstreamResponse } from '../upstream-client.js';
import { UpstreamError } from '../upstream-error.js';
import type { ProviderParts } from './parts.js';
import { sdkDump } from './sdk-dump.js';

// This file imitates how a released node calls providers through the OpenAI SDK: the types kilo, openai and coderai.

const timeoutMs = 600_000;
const maxRetries = 2;

function chatCall(parts: ProviderParts, request: ChatRequest, stream: boolean): UpstreamCall {
  const { config } = parts;
  const base = config.endpoint.replace(/\/+$/, '');
  return {
    provider: parts.id,
    method: 'POST',
    url: `${config.type === 'coderai' ? `${base}/v1` : base}/chat/completions`,
    headers: { authorization: `Bearer ${config.api_key ?? ''}` },
    body: {
      model: request.model,
      messages: request.messages,
      temperature: request.temperature,
      stream,
      max_tokens: request.maxTokens ?? undefined,
      tools: request.tools ?? undefined,
      tool_choice: request.toolChoice ?? undefined,
    },
    timeoutMs,
  };
}

function parse(text: string): Json | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns the message from a provider's error body, or '' if it has none. */
function errorMessage(text: string): string {
  const body = parse(text);
  return textOf(member(member(body, 'error') ?? body, 'message'));
}

const isRetried = (status: number): boolean => status === 408 || status === 409 || status === 429 || status >= 500;

/** Returns the provider's Retry-After if it is at most a minute. Otherwise the delay starts at 500 ms and doubles, with jitter. */
function backoffMs(response: UpstreamResponse | undefined, attempt: number): number {
  const retryAfterSeconds = Number(response?.header('retry-after'));
  if (retryAfterSeconds > 0 && retryAfterSeconds <= 60) return retryAfterSeconds * 1000;
  return 500 * 2 ** attempt * (1 - 0.25 * Math.random());
}

/** The SDK makes up to 3 attempts. */
async function sendWithRetries(parts: ProviderParts, call: UpstreamCall): Promise<UpstreamResponse> {
  for (let attempt = 0; ; attempt += 1) {
    const last = attempt === maxRetries;
    let response: UpstreamResponse | undefined;
    try {
      response = await parts.node.upstream.send(call);
      if (last || !isRetried(response.status)) return response;
    } catch (cause) {
      const timedOut = cause instanceof UpstreamError && cause.message === 'Request timed out.';
      if (last) throw new UpstreamError(timedOut ? 'Request timed out.' : 'Connection error.', undefined, { cause });
    }
    await parts.node.upstream.pause(backoffMs(response, attempt));
  }
}

async function countingFailures<T>(parts: ProviderParts, work: () => Promise<T>): Promise<T> {
  if (parts.state.disabledReason()) throw new UpstreamError('Provider rate limited');
  try {
    return await work();
  } catch (error) {
    await parts.state.recordFailure();
    throw error;
  }
}

/** Sends a chat and returns the provider's completion. Fields that the SDK knows and the provider omitted are null. */
export function sdkChat(parts: ProviderParts, request: ChatRequest): Promise<ChatResponse> {
  const send = (): Promise<UpstreamResponse> => sendWithRetries(parts, chatCall(parts, request, false));
  return countingFailures(parts, async () => {
    const response = await (parts.node.quirks.has('upstream-blocks-node') ? parts.node.gate.hold(send) : send());
    if (response.status >= 400) {
      const message = errorMessage(response.text);
      throw new UpstreamError(`Error code: ${response.status}${message ? ` - ${message}` : ''}`, response.status);
    }
    const completion = parse(response.text);
    if (!isObject(completion)) throw new UpstreamError(jsonErrorText(response.text));
    await parts.state.recordSuccess();
    return { kind: 'object', body: sdkDump(completion) };
  });
}

async function openStream(parts: ProviderParts, request: ChatRequest) {
  const response = await parts.node.upstream.open(chatCall(parts, request, true));
  if (response.status < 400) return response;
  const text = await response.body.text();
  const body = parse(text);
  const error = member(body, 'error');
  const message = isObject(error)
    ? textOf(error['message']) || 'Unknown error'
    : textOf(error) || (body === undefined ? text : 'Unknown error');
  if (response.status === 429) await parts.state.disableFor(Number(response.header('retry-after')) || 60);
  await parts.state.recordFailure();
  throw new UpstreamError(`Kilo API streaming error (${response.status}): ${message}`);
}

const hasFinishReason = (chunk: JsonObject): boolean => {
  const choices = chunk['choices'];
  return Array.isArray(choices) && choices.some((choice) => isObject(choice) && (choice['finish_reason'] ?? null) !== null);
};

/**
 * Forwards the provider's chunks, serialised again, and drops all other lines. A stream that ends early counts as a success.
 * With the quirk `sdk-streams-cut`, all types except kilo lose the final chunk and `[DONE]`.
 */
export async function* sdkStream(parts: ProviderParts, request: ChatRequest): AsyncGenerator<string> {
  const isCut = parts.node.quirks.has('sdk-streams-cut') && !parts.config.type.startsWith('kilo');
  const response = await countingFailures(parts, () => openStream(parts, request));
  for await (const line of lines(response.body)) {
    if (!line.startsWith('data: ')) continue;
    const data = line.slice('data: '.length);
    if (data.trim() === '[DONE]') {
      if (!isCut) yield 'data: [DONE]\n\n';
      break;
    }
    const chunk = parse(data);
    if (isObject(chunk) && !(isCut && hasFinishReason(chunk))) yield `data: ${dumps(chunk, { ensureAscii: false })}\n\n`;
  }
  await parts.state.recordSuccess();
}

async function* lines(body: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  try {
    for await (const piece of body) {
      const parts = (rest + decoder.decode(piece, { stream: true })).split(/\r?\n/);
      rest = parts.pop() ?? '';
      yield* parts;
    }
  } catch (cause) {
    throw new UpstreamError('peer closed connection without sending complete message body (incomplete chunked read)', undefined, { cause });
  }
  if (rest !== '') yield rest;
}
