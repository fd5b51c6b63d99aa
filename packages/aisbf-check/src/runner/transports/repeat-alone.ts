import { isPlainObject } from 'es-toolkit';
import { cacheMarker } from '../../model/cache-marker.js';
import type { HttpRequest } from '../../model/probe-request.js';

/** The node may have completed and cached the first chat meanwhile, so its repeat needs another prompt. */
function withNewPrompt(request: HttpRequest): HttpRequest | undefined {
  const { body } = request;
  if (!isPlainObject(body) || !Array.isArray(body['messages'])) return undefined;
  const messages: readonly unknown[] = body['messages'];
  const last = messages.at(-1);
  if (!isPlainObject(last) || typeof last['content'] !== 'string') return undefined;
  const content = last['content'] + cacheMarker(request.key);
  return { ...request, body: { ...body, messages: messages.with(-1, { ...last, content }) } };
}

/**
 * Returns what to send alone in place of a request that failed or was late under the load of this run. There is none for a write, or if
 * a check counts the request, relies on its order, or looks for it in the cache.
 */
export function repeatOf(request: HttpRequest, isPartOfSequence: boolean): HttpRequest | undefined {
  const { chat, effect, inTurn, step } = request;
  if (chat === undefined) return effect === 'read' && !inTurn ? request : undefined;
  if (chat.isOtherInference) return request;
  return isPartOfSequence || chat.variant !== undefined || step?.isFollowUp || step?.markedChat ? undefined : withNewPrompt(request);
}
