import type { Lab } from '../../model/lab.js';
import { redisPrefixes } from './planned-setup.js';

/** Deletes all Redis keys with that prefix. Faults call it when they are reverted, because leftover keys would look like a fault. */
export async function deleteRedisKeys({ redis }: Pick<Lab, 'redis'>, prefix: string): Promise<void> {
  const found = await redis.command('KEYS', `${prefix}*`);
  const keys = Array.isArray(found) ? found.map(String) : [];
  if (keys.length > 0) await redis.command('DEL', ...keys);
}

/** Deletes the cached responses of every environment, because they would hide a fault. */
export async function clearResponseCaches(lab: Lab): Promise<void> {
  const prefixes = [...lab.spec.nodes, lab.spec.staging].map(({ id }) => redisPrefixes(lab.spec, id).responsePrefix);
  for (const prefix of new Set(prefixes)) await deleteRedisKeys(lab, prefix);
}

/** Does nothing during a cache fault, which may have stopped Redis or may consist of cache entries. */
export async function clearCachesUnlessFaulty(lab: Lab): Promise<void> {
  const hasCacheFault = [...lab.internals.activeFaults].some(({ expected }) => expected.layer === 'cache');
  if (!hasCacheFault) await clearResponseCaches(lab);
}
