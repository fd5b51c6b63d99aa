import { isPlainObject } from 'es-toolkit';
import { completionDetails, reportedUsage } from '../contracts/completion-details.js';
import type { ChatMeaning } from '../contracts/contract.js';
import { errorTextIn } from '../contracts/error-message.js';
import { responseView } from '../contracts/http-response.js';
import { providerErrorIn } from '../contracts/provider-error.js';
import { interpretResponse, type ResponseReading } from '../contracts/reading.js';
import { refusalWordingOf } from '../contracts/refusals.js';
import { isEventStream } from '../contracts/stream-events.js';
import type { HttpResponse } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { nameOrRemoved, type PublicFacts, TEXT_REMOVED } from './public-facts.js';
import { shareableError } from './shareable-error.js';

// The body of a response to a user's request is never copied. A new one is written from what the response means (`ChatMeaning`), in the
// format of an AISBF node, so that the diagnosis draws the same conclusions from it.

const FINISH_REASONS = ['stop', 'length', 'max_tokens', 'tool_calls', 'function_call', 'content_filter'];
/** A node begins the id of a completion that it builds itself with one of these words. */
const ID_PREFIXES = ['ollama', 'google', 'anthropic', 'claude', 'kiro', 'codex', 'chunked', 'error'];
/** Captures `quick` in `All providers in rotation 'quick' failed`. */
const ROTATION_NAME = /'([^']*)'/;

/** The chunk of a stream has its message under `delta`. */
const messageField = (http: HttpResponse): string => (isEventStream(http) ? 'delta' : 'message');

/** @example `ollama-f3a9` becomes `ollama-5`, and `chatcmpl-81b` becomes `id-6`. Equal ids get equal numbers. */
function shareableId({ completionId: id }: ChatMeaning, facts: PublicFacts): string {
  if (id === undefined) return '';
  const prefix = ID_PREFIXES.find((known) => id.startsWith(`${known}-`)) ?? 'id';
  return `${prefix}-${facts.numberOf(id)}`;
}

/** Writes the assistant's message with a numbered placeholder as its text, and with as many tool calls as the original. */
function shareableMessage(http: HttpResponse, { code, text }: ChatMeaning, facts: PublicFacts) {
  const { toolCalls } = completionDetails(http);
  const calls = toolCalls.map((_, index) => ({ index, id: `call-${index}`, function: { name: TEXT_REMOVED, arguments: '{}' } }));
  // A valid reply may have neither text nor tool calls, for example only reasoning. Without a placeholder, it would look like a fault.
  const isValidWithoutCalls = code === 'completed' && calls.length === 0;
  const needsPlaceholder = Boolean(text) || isValidWithoutCalls;
  return {
    role: 'assistant',
    content: needsPlaceholder ? `[text ${facts.numberOf(text ?? '')} removed]` : '',
    ...(calls.length > 0 && { tool_calls: calls }),
  };
}

/** Writes the fields in which a node names the provider that took over after another one failed. */
function failoverFields(http: HttpResponse, { failedOver, servedBy }: ChatMeaning, facts: PublicFacts) {
  if (!failedOver || !servedBy) return {};
  const provider = nameOrRemoved(servedBy, facts);
  return { aisbf_failover: { switched: true, used: { provider } }, ...(isEventStream(http) && { provider }) };
}

function shareableCompletion(http: HttpResponse, meaning: ChatMeaning, facts: PublicFacts) {
  const { model = '', promptTokens, completionTokens } = reportedUsage(http);
  const isPublicModel = facts.isPublicName(model) || model.split('/').every(facts.isPublicName);
  const message = shareableMessage(http, meaning, facts);
  const finishReason = completionDetails(http).finishReason?.toLowerCase();
  const standardFinishReason = FINISH_REASONS.find((known) => known === finishReason) ?? null;
  return {
    id: shareableId(meaning, facts),
    model: isPublicModel ? model : TEXT_REMOVED,
    choices: [{ index: 0, [messageField(http)]: message, finish_reason: standardFinishReason }],
    usage: { prompt_tokens: promptTokens, completion_tokens: completionTokens, total_tokens: meaning.totalTokens },
    ...failoverFields(http, meaning, facts),
    // A node splits a chat that is too long for the model, and states here how many answers it joined.
    aisbf_total_chunks: meaning.joinedParts,
  };
}

/** An error report lists either the providers that failed or, if none was tried, those that were skipped. It may also list none. */
function hasTriedProviders({ failedProviders, skippedProviders, reachedProvider }: ChatMeaning): boolean {
  if (failedProviders !== undefined) return true;
  if (skippedProviders !== undefined) return false;
  return reachedProvider;
}

/**
 * A rotation is a route over several providers. If none of them answers, a node returns a completion whose text is an error report, with
 * counts of attempts and failures. This writes such a report again. The diagnosis reads only whether a count is above 0, so it becomes 1.
 * @example
 * All providers in rotation 'quick' failed after 1 attempts.
 * • alpha: failures: 1
 */
function shareableRotationFailure(http: HttpResponse, reading: ResponseReading, facts: PublicFacts) {
  const { failedProviders, skippedProviders, countedProviders: withFailureCount = [], lastError, detail: headline } = reading.meaning;
  const listedProviders = failedProviders ?? skippedProviders ?? [];
  const hadAttempts = hasTriedProviders(reading.meaning);
  const rotation = nameOrRemoved(ROTATION_NAME.exec(headline)?.[1] ?? '', facts);
  const lines = [`All providers in rotation '${rotation}' failed${hadAttempts ? ' after 1 attempts' : ''}.`];
  for (const provider of listedProviders.filter(facts.isPublicName)) {
    lines.push(`• ${provider}: ${withFailureCount.includes(provider) ? 'failures: 1' : TEXT_REMOVED}`);
  }
  if (lastError !== undefined) lines.push('**Last error:**', shareableError(errorTextIn(reading), facts));
  return {
    id: 'error-rotation',
    object: isEventStream(http) ? 'chat.completion.chunk' : 'chat.completion',
    choices: [{ index: 0, [messageField(http)]: { content: lines.join('\n') }, finish_reason: 'stop' }],
    aisbf_error: true,
    rotation_id: TEXT_REMOVED,
    attempted_count: hadAttempts ? 1 : 0,
    error_details: [],
  };
}

/** Writes an error in the same JSON form as the original. An object without an error becomes `{}`. Any other body gives undefined. */
function shareableErrorJson(http: HttpResponse, reading: ResponseReading, facts: PublicFacts): object | undefined {
  const response = responseView(http);
  // A node refuses a caller with a fixed sentence, such as `Invalid authentication token`, which the diagnosis needs unchanged.
  const refusal = refusalWordingOf(response);
  if (refusal !== undefined) return { [refusal.field]: refusal.text };
  const error = shareableError(errorTextIn(reading), facts);
  if (reading.meaning.streamError !== undefined) return { error };
  const { json } = response;
  if (!isPlainObject(json)) return undefined;
  // A provider's error object may come with status 200. A node's own errors, under `detail` or `error`, have an error status.
  if (providerErrorIn(json) !== undefined) return { error: { message: error } };
  if (http.status < 400) return {};
  if ('detail' in json) return { detail: error };
  return typeof json['error'] === 'string' ? { error } : {};
}

/** Chooses the JSON form of the new body. It returns undefined for a body such as a web page or plain text. */
function shareableJson(http: HttpResponse, reading: ResponseReading, facts: PublicFacts): object | undefined {
  const { code, text, isEmpty } = reading.meaning;
  // Only a chat completion has `text`. An HTTP error or a list of embeddings has none, although it may have one of these codes too.
  if (text !== undefined && code === 'all-providers-failed') return shareableRotationFailure(http, reading, facts);
  const isValidCompletion = text !== undefined && code === 'completed';
  // An empty completion counts as a fault. It keeps its form, so that the diagnosis sees the same fault.
  if (isValidCompletion || isEmpty) return shareableCompletion(http, reading.meaning, facts);
  return shareableErrorJson(http, reading, facts);
}

/**
 * Returns the body that another service, such as Slack, may get in place of the response to a user's request. A body that a built-in
 * request received too stays, because it cannot come from the user's request.
 * @example `{"detail": "Provider 'Erika' not found"}` with status 400 becomes `{"detail":"Provider '[text removed]' not found"}`.
 */
export function shareableBody(request: ProbeRequest, http: HttpResponse, facts: PublicFacts): string {
  if (http.body === '' || facts.wasReceived(http.body)) return http.body;
  const reading = interpretResponse(request, { kind: 'answered', answer: http });
  const json = shareableJson(http, reading, facts);
  if (json === undefined) {
    // The body is a web page or plain text, and `words` is its text without markup. A gateway is a balancer or a proxy.
    const isErrorOfNode = http.status >= 400 && !reading.isFromGateway;
    return isErrorOfNode ? shareableError(reading.words, facts) : TEXT_REMOVED;
  }
  return isEventStream(http) ? `data: ${JSON.stringify(json)}\n\ndata: [DONE]\n\n` : JSON.stringify(json);
}
