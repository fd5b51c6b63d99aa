import { cacheKey } from '../cache-key.js';
import type { JsonObject } from '../json.js';
import type { FakeNode } from '../node.js';
import type { ChatRequest } from './chat-types.js';

/** @param endpoint the endpoint of the provider that the chat names, or '' if it names a route */
const keyOf = ({ quirks }: FakeNode, request: ChatRequest, endpoint: string): string =>
  cacheKey({ ...request, endpoint, model: request.model ?? '', hasMedia: quirks.has('media-in-cache-key') });

/** A cache failure counts as a miss, and streams are never cached. */
export async function readCached(node: FakeNode, request: ChatRequest, endpoint: string): Promise<JsonObject | undefined> {
  if (request.stream) return undefined;
  try {
    return await node.responses.get(keyOf(node, request, endpoint));
  } catch (error) {
    node.log(`Response cache check failed: ${String(error)}`);
    return undefined;
  }
}

export async function writeCached(node: FakeNode, request: ChatRequest, endpoint: string, body: JsonObject): Promise<void> {
  if (request.stream || 'error' in body) return;
  try {
    await node.responses.set(keyOf(node, request, endpoint), body);
  } catch (error) {
    node.log(`Response cache set failed: ${String(error)}`);
  }
}
