import type { HttpRequest } from '../../model/probe-request.js';

/**
 * Returns the chat that is sent after a slow response to `request`, to rule out chance. Returns undefined if the request has no prepared
 * repetition (`chat.again`), which consists of a new key and a body with another prompt.
 */
export function confirmationRequest(request: HttpRequest): HttpRequest | undefined {
  if (request.chat?.again === undefined) return undefined;
  const { again: repetition, ...chat } = request.chat;
  return { ...request, ...repetition, chat: { ...chat, confirms: request.key } };
}
