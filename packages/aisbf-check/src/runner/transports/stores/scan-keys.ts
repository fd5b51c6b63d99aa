import type { Redis } from 'ioredis';

const BATCH_SIZE = 500;

/**
 * Lists the Redis keys that match `pattern` (by default all) with SCAN. It examines about `maxKeys` keys, and sets `truncated` if there
 * are more. A key that SCAN returns twice counts once.
 */
export async function scanKeys(
  client: Redis,
  pattern: string | undefined,
  maxKeys: number,
): Promise<{ readonly keys: ReadonlySet<string>; readonly truncated: boolean }> {
  const keys = new Set<string>();
  const batch = Math.min(BATCH_SIZE, maxKeys);
  let cursor = '0';
  for (let examined = 0; examined < maxKeys; examined += batch) {
    const [next, found] = await (pattern === undefined
      ? client.scan(cursor, 'COUNT', batch)
      : client.scan(cursor, 'MATCH', pattern, 'COUNT', batch));
    for (const key of found) keys.add(key);
    if (next === '0') return { keys, truncated: false };
    cursor = next;
  }
  return { keys, truncated: true };
}
