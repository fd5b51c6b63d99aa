import type { RotationConfig } from '../config.js';
import type { JsonObject } from '../json.js';
import type { FakeNode } from '../node.js';
import { pythonJsonDumps, pythonRepr } from '../python.js';
import { type ChatResult, unixNow } from './chat-types.js';

// When all providers of a rotation fail, real AISBF returns a completion whose text describes the failure.

interface FailedChat {
  readonly node: FakeNode;
  readonly rotationId: string;
  readonly rotation: RotationConfig;
  readonly stream: boolean;
}

/** Returns the line that shows a provider's failures and cooldown, as counted by this process. */
function providerStatusLine(node: FakeNode, id: string, labelWithoutCooldown: string): string {
  if (!node.config.providers.has(id)) return `• ${id}: Not configured`;
  const tracking = node.tracking.get(id);
  const failures = tracking?.failures ?? 0;
  const until = tracking?.disabledUntil ?? null;
  if (until === null) return `• ${id}: ${labelWithoutCooldown} (failures: ${failures})`;
  const secondsLeft = Math.trunc(until - Date.now() / 1000);
  const cooldown = secondsLeft > 0 ? `cooldown: ${secondsLeft}s remaining` : 'cooldown expired';
  return `• ${id}: Rate limited (${cooldown}, failures: ${failures})`;
}

async function* errorChunks(id: string, model: string, content: string, usage: JsonObject): AsyncGenerator<string> {
  const commonFields = { id, object: 'chat.completion.chunk', created: unixNow(), model };
  yield `data: ${pythonJsonDumps({ ...commonFields, choices: [{ index: 0, delta: { role: 'assistant', content }, finish_reason: null }] })}\n\n`;
  yield `data: ${pythonJsonDumps({ ...commonFields, choices: [{ index: 0, delta: {}, finish_reason: 'stop' }], usage })}\n\n`;
  yield 'data: [DONE]\n\n';
}

/** Builds the response. The first line of `details` is a heading, which `headline` replaces in the text of the completion. */
function errorCompletion(failure: FailedChat, headline: string, details: readonly string[], extraFields: JsonObject): ChatResult {
  const { rotationId, rotation, stream } = failure;
  const content = `${headline} Details:\n${details.slice(1).join('\n')}`;
  const id = `error-${rotationId}-${unixNow()}`;
  // The release reports the length of the text as the number of tokens.
  const usage = { prompt_tokens: 0, completion_tokens: content.length, total_tokens: content.length };
  // With the setting `notifyerrors`, the client gets the failure as a normal completion.
  const httpStatus = rotation.notifyerrors ? 200 : 429;
  if (stream) return { kind: 'stream', status: httpStatus, chunks: errorChunks(id, rotationId, content, usage), error: true };
  const body: JsonObject = {
    id,
    object: 'chat.completion',
    created: unixNow(),
    model: rotationId,
    choices: [{ index: 0, message: { role: 'assistant', content }, finish_reason: 'stop' }],
    usage,
    aisbf_error: true,
    rotation_id: rotationId,
    ...extraFields,
    error_details: details,
  };
  return httpStatus === 200 ? { kind: 'dict', body } : { kind: 'failed', status: httpStatus, body };
}

export function noProviderAvailableResponse(failure: FailedChat, skipped: readonly string[]): ChatResult {
  const { node, rotationId, rotation } = failure;
  const details = [
    `No models available in rotation '${rotationId}'. Details:`,
    '',
    `**Total providers in rotation:** ${rotation.providers.length}`,
    `**Providers skipped (rate limited):** ${skipped.length}`,
    ...(skipped.length > 0 ? ['', '**Skipped providers:**', ...skipped.map((id) => providerStatusLine(node, id, 'Rate limited'))] : []),
  ];
  return errorCompletion(failure, `All providers in rotation '${rotationId}' failed.`, details, {});
}

export const maxAttempts = 5;

export function allAttemptsFailedResponse(failure: FailedChat, tried: readonly string[], lastError: string | null): ChatResult {
  const { node, rotationId, rotation } = failure;
  const headline = `All providers in rotation '${rotationId}' failed after ${maxAttempts} attempts.`;
  const details = [
    `${headline} Details:`,
    '',
    '**Attempted models:**',
    pythonRepr(tried),
    '',
    '**Last error:**',
    lastError ?? 'None',
    '',
    '**Provider status:**',
    ...rotation.providers.map((member) => providerStatusLine(node, String(member.provider_id), 'Available')),
  ];
  const extraFields = { attempted_models: tried, attempted_count: tried.length, max_retries: maxAttempts, last_error: lastError };
  return errorCompletion(failure, headline, details, extraFields);
}
