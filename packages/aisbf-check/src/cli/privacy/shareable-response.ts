import { isPlainObject, pick } from 'es-toolkit';
import { completionDetails, reportedUsage } from '../../contracts/completion-details.js';
import type { ChatMeaning } from '../../contracts/contract.js';
import { errorTextIn } from '../../contracts/error-message.js';
import { bodyBytes, responseView } from '../../contracts/http-response.js';
import { providerErrorIn } from '../../contracts/provider-error.js';
import { interpretResponse, type ResponseReading } from '../../contracts/reading.js';
import { isEventStream } from '../../contracts/stream-events.js';
import { failureText } from '../../model/failure-text.js';
import type { HttpResponse, Outcome, Response } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { headerLine, nameOrRemoved, type PublicFacts, TEXT_REMOVED } from './public-facts.js';
import { shareableError } from './shareable-error.js';

// Each body is written anew from shareable fields, in the format of a node, so that the diagnosis reads it as it read the original.

const CONTENT_TYPES = ['application/json', 'text/event-stream', 'text/html', 'text/plain'];
const FINISH_REASONS = ['stop', 'length', 'max_tokens', 'tool_calls', 'function_call', 'content_filter'];
/** A node begins the id of a completion that it builds itself with one of these words. */
const ID_PREFIXES = ['ollama', 'google', 'anthropic', 'claude', 'kiro', 'codex', 'chunked', 'error'];

function shareableId({ completionId: id }: ChatMeaning, facts: PublicFacts): string {
  if (id === undefined) return '';
  return `${ID_PREFIXES.find((prefix) => id.startsWith(`${prefix}-`)) ?? 'id'}-${facts.numberOf(id)}`;
}

function completionOf(http: HttpResponse, meaning: ChatMeaning, facts: PublicFacts) {
  const { text, servedBy, failedOver, joinedParts, totalTokens } = meaning;
  const { toolCalls, finishReason } = completionDetails(http);
  const { model = '', promptTokens, completionTokens } = reportedUsage(http);
  const calls = toolCalls.map((_, index) => ({ index, id: `call-${index}`, function: { name: TEXT_REMOVED, arguments: '{}' } }));
  // A reply may consist of reasoning or a refusal only.
  const hasText = Boolean(text) || (meaning.code === 'completed' && calls.length === 0);
  const message = {
    role: 'assistant',
    content: hasText ? `[text ${facts.numberOf(text ?? '')} removed]` : '',
    ...(calls.length > 0 && { tool_calls: calls }),
  };
  const reason = FINISH_REASONS.find((known) => known === finishReason?.toLowerCase()) ?? null;
  return {
    id: shareableId(meaning, facts),
    model: facts.isName(model) || model.split('/').every(facts.isName) ? model : TEXT_REMOVED,
    choices: [{ index: 0, [isEventStream(http) ? 'delta' : 'message']: message, finish_reason: reason }],
    usage: { prompt_tokens: promptTokens, completion_tokens: completionTokens, total_tokens: totalTokens },
    ...(failedOver && servedBy && { aisbf_failover: { switched: true, used: { provider: nameOrRemoved(servedBy, facts) } } }),
    ...(failedOver && servedBy && isEventStream(http) && { provider: nameOrRemoved(servedBy, facts) }),
    aisbf_total_chunks: joinedParts,
  };
}

function failedRotationOf(http: HttpResponse, meaning: ChatMeaning, facts: PublicFacts) {
  const { failedProviders, skippedProviders, countedProviders = [], lastError, reachedProvider } = meaning;
  const wasTried = failedProviders !== undefined || (skippedProviders === undefined && reachedProvider);
  const members = (failedProviders ?? skippedProviders ?? []).filter(facts.isName);
  const content = [
    `All providers in rotation '${nameOrRemoved(/'([^']*)'/.exec(meaning.detail)?.[1] ?? '', facts)}' failed${wasTried ? ' after 1 attempts' : ''}.`,
    ...members.map((name) => `• ${name}: ${countedProviders.includes(name) ? 'failures: 1' : TEXT_REMOVED}`),
    ...(lastError === undefined ? [] : ['**Last error:**', shareableError(errorTextIn({ meaning, words: '' }), facts)]),
  ].join('\n');
  return {
    id: 'error-rotation',
    object: isEventStream(http) ? 'chat.completion.chunk' : 'chat.completion',
    choices: [{ index: 0, [isEventStream(http) ? 'delta' : 'message']: { content }, finish_reason: 'stop' }],
    ...{ aisbf_error: true, rotation_id: TEXT_REMOVED, attempted_count: Number(wasTried), error_details: [] },
  };
}

/** Returns undefined if the response has no form that a node uses. */
function jsonOf(http: HttpResponse, reading: ResponseReading, facts: PublicFacts): unknown {
  const { meaning, refusal, words } = reading;
  const { json } = responseView(http);
  if (meaning.code === 'all-providers-failed' && meaning.text !== undefined) return failedRotationOf(http, meaning, facts);
  if ((meaning.code === 'completed' && meaning.text !== undefined) || meaning.isEmpty) return completionOf(http, meaning, facts);
  // A refusal is recognised by its exact words.
  const error = refusal === undefined ? shareableError(errorTextIn(reading), facts) : words;
  if (meaning.streamError !== undefined) return { error };
  if (!isPlainObject(json)) return undefined;
  if (providerErrorIn(json) !== undefined) return { error: { message: error } };
  if (http.status >= 400 && 'detail' in json) return { detail: error };
  return http.status >= 400 && typeof json['error'] === 'string' ? { error } : {};
}

function shareableBody(request: ProbeRequest, http: HttpResponse, facts: PublicFacts): string {
  if (http.body === '' || facts.wasReceived(http.body)) return http.body;
  const reading = interpretResponse(request, { kind: 'answered', answer: http });
  const json = jsonOf(http, reading, facts);
  if (json === undefined) return http.status >= 400 && !reading.isFromGateway ? shareableError(reading.words, facts) : TEXT_REMOVED;
  return isEventStream(http) ? `data: ${JSON.stringify(json)}\n\ndata: [DONE]\n\n` : JSON.stringify(json);
}

function shareableHttpResponse(request: ProbeRequest, http: HttpResponse, facts: PublicFacts): HttpResponse {
  const { headers, servedBy } = http;
  const type = CONTENT_TYPES.find((known) => headers['content-type']?.startsWith(known));
  const knownHeaders = Object.entries(headers).filter(([name, value]) => facts.wasReceived(headerLine(name, value)));
  const knownUpstream = knownHeaders.find(([, value]) => value === servedBy?.raw)?.[1] ?? TEXT_REMOVED;
  return {
    ...pick(http, ['kind', 'status', 'truncated', 'headersMs', 'incomplete', 'undecodable', 'arrivalsMs', 'firstTokenMs']),
    headers: { ...(type && { 'content-type': type }), ...Object.fromEntries(knownHeaders) },
    body: shareableBody(request, http, facts),
    whole: { bytes: bodyBytes(http), sha256: String(facts.numberOf(http.body)) },
    ...(servedBy && { servedBy: servedBy.node === undefined ? { raw: knownUpstream } : { raw: servedBy.node, node: servedBy.node } }),
  };
}

function shareableResponse(request: ProbeRequest, response: Response, facts: PublicFacts): Response {
  if (response.kind === 'http') return shareableHttpResponse(request, response, facts);
  if (response.kind !== 'sql') return { kind: 'redis' };
  return { ...pick(response, ['kind', 'tookMs', 'connectMs']), rows: response.rows.map(() => ({})) };
}

/** Builds an outcome from the shareable fields of the outcome of a user's request. */
export function shareableOutcome(request: ProbeRequest, outcome: Outcome, facts: PublicFacts): Outcome {
  switch (outcome.kind) {
    case 'answered':
      return { kind: 'answered', answer: shareableResponse(request, outcome.answer, facts) };
    case 'unanswered':
      return {
        ...pick(outcome, ['kind', 'class', 'partial', 'errorNumber', 'sqlState', 'setting', 'proxy']),
        message: facts.wasReceived(outcome.message) ? outcome.message : failureText(outcome.class),
      };
    case 'withheld':
      return pick(outcome, ['kind', 'because', 'detail']);
  }
}
