import type { Lab } from '../../lab.js';

/**
 * Reads a counter from Redis's INFO: the calls of a command (`commandstats`, e.g. `flushdb`) or the count of an error (`errorstats`, e.g.
 * `OOM`).
 */
export async function readRedisCounter(lab: Lab, section: 'commandstats' | 'errorstats', name: string): Promise<number> {
  const info = String(await lab.redis.command('INFO', section));
  const prefix = section === 'commandstats' ? 'cmdstat' : 'errorstat';
  const line = info.split(/\r?\n/).find((text) => text.startsWith(`${prefix}_${name}:`));
  return Number(/(?:calls|count)=(\d+)/.exec(line ?? '')?.[1] ?? 0);
}
