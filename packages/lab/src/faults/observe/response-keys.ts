import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';
import { sendUniqueChat } from './chat.js';
import { responseKeysWrittenByHost, watchRedis } from './redis-monitor.js';

/** Sends a new chat to a node, and returns the response-cache keys that it writes to the shared Redis. */
export async function keysWrittenBy(lab: Lab, node: LabNode): Promise<readonly string[]> {
  const commands = await watchRedis(lab.redis.endpoint, () => sendUniqueChat(lab, node));
  return responseKeysWrittenByHost(commands, node.spec.host);
}

/** One prefix may begin with another, so this also tests how the rest of the key begins. */
export const hasResponsePrefix = (key: string, prefix: string): boolean => key.startsWith(`${prefix}endpoint:`);

/** Formats keys for a message. */
export function formatKeyList(keys: readonly string[]): string {
  return keys.length === 0 ? 'no key' : keys.join(', ');
}
