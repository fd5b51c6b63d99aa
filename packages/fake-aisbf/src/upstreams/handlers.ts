import { chatAnswer, takeChatSettings } from './chat-answer.js';
import { type ProtocolName, protocolForDialect, replyInDialect, usageInDialect } from './dialects.js';
import { embeddingList } from './embeddings.js';
import { GEMINI_CHAT_PATH, readGeminiCompletion } from './gemini.js';
import { type Completion, firstModelOfferedInPrompt, readCompletion } from './prompt.js';
import { ProviderState } from './provider-state.js';
import { rejectionOf } from './request-rules.js';
import type { CompletionContent, Protocol } from './response.js';
import { readResponsesCompletion } from './responses-api.js';
import type { ReplySettings } from './script.js';
import { jsonResponse, sendReply } from './send-reply.js';

const MODELS = ['m1', 'm2'] as const;
const DEFAULT_USAGE = { prompt: 3, completion: 5 } as const;
const CHUNKS_OF_TRUNCATED_STREAM = 2;

/** The providers accept every other key. */
export const REVOKED_API_KEY = 'sk-lab-revoked';
/** The providers return 403 for a chat with this model. */
export const DENIED_MODEL = 'lab-denied-model';

/** Returns one provider's handler for the protocols of Ollama, OpenAI and Gemini. It accepts any host and any path prefix. */
export function createProviderFetchHandler(state: ProviderState): (request: Request) => Promise<Response> {
  return async (request) => {
    const { pathname } = new URL(request.url);
    const is = (method: string, path: string): boolean => request.method === method && pathname.replace(/\/$/, '').endsWith(path);
    if (is('GET', '/api/tags')) return jsonResponse({ models: MODELS.map((name) => ({ name, model: name })) });
    if (is('GET', '/models') && request.headers.has('x-goog-api-key'))
      return jsonResponse({ models: MODELS.map((name) => ({ name: `models/${name}`, displayName: name })) });
    if (is('GET', '/models'))
      return jsonResponse({ object: 'list', data: MODELS.map((id) => ({ id, object: 'model', created: 1, owned_by: state.name })) });
    if (is('POST', '/api/generate')) return handleCompletion(state, request, 'ollama');
    if (is('POST', '/chat/completions')) return handleCompletion(state, request, 'openai');
    if (is('POST', '/responses')) return handleCompletion(state, request, 'responses');
    if (request.method === 'POST' && GEMINI_CHAT_PATH.test(pathname)) return handleCompletion(state, request, 'gemini');
    if (is('POST', '/embeddings')) return handleEmbeddings(state, request);
    return Response.json({ error: { message: `no such path: ${pathname}` } }, { status: 404 });
  };
}

/** Reads a chat in the protocol that its path belongs to. */
export function readCompletionAt(path: string, body: unknown): Completion {
  if (GEMINI_CHAT_PATH.test(path)) return readGeminiCompletion(body, path);
  return path.endsWith('/responses') ? readResponsesCompletion(body) : readCompletion(body);
}

async function handleCompletion(state: ProviderState, request: Request, protocolName: ProtocolName): Promise<Response> {
  const requestBody: unknown = await request.json().catch(() => undefined);
  const completion = readCompletionAt(new URL(request.url).pathname, requestBody);
  const { model, stream, text } = completion;
  const completionNumber = state.nextNumber();
  if (model === DENIED_MODEL) return jsonResponse({ error: { message: 'This key may not use that model.' } }, 403);
  const errorResponse = await delayOrReject(state, request);
  if (errorResponse !== undefined) return errorResponse;
  if (state.behaviour.kind === 'lacks-models' && state.behaviour.models.includes(model)) {
    return jsonResponse({ error: { message: `${state.name} has no model ${model}`, code: 'model_not_found' } }, 404);
  }
  // AISBF's own prompt that asks for a choice of model always gets a plain reply. An operator would pick a model whose replies AISBF can read.
  const isSelectionPrompt = firstModelOfferedInPrompt(text) !== undefined;
  const dialect = isSelectionPrompt ? 'plain' : (state.dialect ?? 'plain');
  const rejection = protocolName === 'openai' ? rejectionOf(dialect, requestBody) : undefined;
  if (rejection !== undefined) return jsonResponse(rejection, 400);
  const answer = chatAnswer(state, completionNumber, completion);
  // The behaviour may change during the delay, which must not affect this reply.
  const { kind } = state.behaviour;
  const settings = takeChatSettings(state, completion, answer);
  await ProviderState.delay(state, settings.delayMs ?? 0, request.signal);
  if (answer.errorStatus !== undefined) return statusResponse(state, answer.errorStatus, answer);
  const reply = replyInDialect(dialect, protocolName, answer, completion);
  const protocol = protocolForDialect(dialect, protocolName, reply.calls);
  const content: CompletionContent = {
    provider: state.name,
    number: completionNumber,
    model,
    text: reply.text,
    usage: usageInDialect(dialect, usageOf(state, settings)),
    finishReason: settings.finishReason,
  };
  if (kind === 'broken-json') return malformedResponse(stream, protocol);
  const truncation = kind === 'truncated-stream' && { breakAfterChunks: CHUNKS_OF_TRUNCATED_STREAM };
  return sendReply(state, request, { protocol, content, isStream: stream, ...settings, ...truncation });
}

async function handleEmbeddings(state: ProviderState, request: Request): Promise<Response> {
  const body: unknown = await request.json().catch(() => undefined);
  // This counts the request. An embedding has no use for the number.
  state.nextNumber();
  const errorResponse = await delayOrReject(state, request);
  if (errorResponse !== undefined) return errorResponse;
  const { answer, settings } = embeddingList(state, body);
  await ProviderState.delay(state, settings.delayMs ?? 0, request.signal);
  if ('errorStatus' in answer) return statusResponse(state, answer.errorStatus, answer);
  const { prompt } = usageOf(state, settings);
  return jsonResponse({ ...answer, usage: { prompt_tokens: prompt, total_tokens: prompt } });
}

/** Applies the behaviours `slow`, `hang` and `status`. Returns the error response for `status` or a revoked key, otherwise undefined. */
async function delayOrReject(state: ProviderState, request: Request): Promise<Response | undefined> {
  if (request.headers.get('authorization') === `Bearer ${REVOKED_API_KEY}`)
    return jsonResponse({ error: { message: 'Incorrect API key provided.', type: 'invalid_request_error', code: 'invalid_api_key' } }, 401);
  const { behaviour } = state;
  if (behaviour.kind === 'slow') await state.wait(behaviour.ms, request.signal);
  if (behaviour.kind === 'hang') await state.wait(Number.POSITIVE_INFINITY, request.signal);
  return behaviour.kind === 'status' ? statusResponse(state, behaviour.status, { retryAfter: behaviour.retryAfter }) : undefined;
}

interface ErrorDetails {
  readonly text?: string;
  readonly retryAfter?: number | undefined;
}

function statusResponse(state: ProviderState, status: number, { text, retryAfter }: ErrorDetails): Response {
  return jsonResponse(
    { error: { message: text || `${state.name} answers ${status}`, type: 'upstream_error', code: status } },
    status,
    retryAfter === undefined ? {} : { 'retry-after': String(retryAfter) },
  );
}

function usageOf({ behaviour }: ProviderState, { usage }: ReplySettings): CompletionContent['usage'] {
  if (behaviour.kind === 'usage') return { prompt: 1, completion: behaviour.totalTokens - 1 };
  return { prompt: usage?.promptTokens ?? DEFAULT_USAGE.prompt, completion: usage?.completionTokens ?? DEFAULT_USAGE.completion };
}

function malformedResponse(stream: boolean, protocol: Protocol): Response {
  const [head, tail] = stream && protocol.streamType === 'text/event-stream' ? ['data: ', '\n\n'] : ['', ''];
  return new Response(`${head}{"id": "half an answer", "choices": [{"ind${tail}`, {
    headers: { 'content-type': stream ? protocol.streamType : 'application/json' },
  });
}
