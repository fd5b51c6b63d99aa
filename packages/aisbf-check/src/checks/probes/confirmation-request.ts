import type { HttpRequest } from '../../model/probe-request.js';

/** Returns the chat that confirms a slow response to `request`, or undefined if the request is not to be repeated. */
export function confirmationRequest(request: HttpRequest): HttpRequest | undefined {
  if (request.chat?.again === undefined) return undefined;
  const { again, ...chat } = request.chat;
  return { ...request, ...again, chat: { ...chat, confirms: request.key } };
}
