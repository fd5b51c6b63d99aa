import type { HttpRequest } from '../../model/probe-request.js';

/** Returns the chat that is sent after a slow response to rule out chance, if the request has one prepared. */
export function confirmationRequest(request: HttpRequest): HttpRequest | undefined {
  if (request.chat?.again === undefined) return undefined;
  const { again, ...chat } = request.chat;
  return { ...request, ...again, chat: { ...chat, confirms: request.key } };
}
