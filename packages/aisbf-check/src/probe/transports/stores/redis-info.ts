import type { Redis } from 'ioredis';

/** Numbers and states that explain why keys vanish or writes are refused. */
const FIELDS: readonly string[] = [
  'run_id',
  'redis_version',
  'role',
  'master_host',
  'master_link_status',
  'slave_read_only',
  'used_memory',
  'maxmemory',
  'maxmemory_policy',
  'evicted_keys',
  'rdb_last_bgsave_status',
  'aof_last_write_status',
];
const FLUSHES = /^cmdstat_flush(?:all|db):calls=(\d+)/gm;

/** What INFO says of those fields, and how often somebody emptied a database (`flushes`). */
export function saidIn(info: string): Readonly<Record<string, string>> {
  const lines = info.split(/\r?\n/).map((line) => line.split(':'));
  const fields = lines.flatMap(([name = '', ...value]) => (FIELDS.includes(name) ? [[name, value.join(':')] as const] : []));
  const flushes = [...info.matchAll(FLUSHES)].reduce((sum, [, calls]) => sum + Number(calls), 0);
  return { ...Object.fromEntries(fields), flushes: String(flushes) };
}

/** What a Redis says of itself, and the number of the database in use (`db`). @throws where the account may not ask */
export const askRedis = async (client: Redis): Promise<Readonly<Record<string, string>>> => ({
  ...saidIn(await client.info('all')),
  db: String(client.options.db ?? 0),
});
