import type { Lab } from '../../model/lab.js';

/**
 * Reads a counter from Redis's INFO: the calls of a command (`commandstats`, e.g. `flushdb`) or the count of an error (`errorstats`, e.g.
 * `OOM`).
 */
export async function readRedisCounter(lab: Lab, section: 'commandstats' | 'errorstats', name: string): Promise<number> {
  const info = String(await lab.redis.command('INFO', section));
  const prefix = section === 'commandstats' ? 'cmdstat' : 'errorstat';
  // A line looks like `cmdstat_flushdb:calls=3,usec=12` or `errorstat_OOM:count=3`. It is missing while the counter is 0.
  const line = info.split(/\r?\n/).find((text) => text.startsWith(`${prefix}_${name}:`));
  const count = line?.match(/(?:calls|count)=(\d+)/)?.[1];
  return Number(count ?? 0);
}
