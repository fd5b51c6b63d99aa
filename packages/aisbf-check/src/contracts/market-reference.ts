import { isPlainObject } from 'es-toolkit';
import type { Exchange } from './exchange.js';
import { routedPath } from './inference-paths.js';

const USER_CHAT_PATH = /^\/api\/u\/([^/]+)\/chat\/completions$/;

/**
 * On a user's path, a node reads a model of three or more parts as `OWNER/PROVIDER/MODEL`, another user's offer on AISBF's market, unless
 * its first part is the user of the path (docs/internals/aisbf 1.5). Returns the model if the node did so, and found no such offer.
 */
export function unknownMarketReferenceIn({ request: { path, body }, reading }: Exchange): string | undefined {
  const [, username] = USER_CHAT_PATH.exec(routedPath(path)) ?? [];
  const model = isPlainObject(body) ? body['model'] : undefined;
  if (username === undefined || typeof model !== 'string' || reading.status !== 404 || reading.isFromGateway) return undefined;
  const parts = model.split('/');
  return parts.length >= 3 && parts[0] !== username ? model : undefined;
}
