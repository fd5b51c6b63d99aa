import type { Redis } from 'ioredis';

/** The fields of Redis's INFO command that explain why keys vanish or writes are rejected. */
const RECORDED_FIELDS: readonly string[] = [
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
const FLUSH_CALL_COUNTS = /^cmdstat_flush(?:all|db):calls=(\d+)/gm;

export function parseRedisInfo(info: string): Readonly<Record<string, string>> {
  const lines = info.split(/\r?\n/).map((line) => line.split(':'));
  const fields = lines
    .filter(([name = '']) => RECORDED_FIELDS.includes(name))
    .map(([name = '', ...valueParts]) => [name, valueParts.join(':')] as const);
  const flushes = [...info.matchAll(FLUSH_CALL_COUNTS)].reduce((sum, [, calls]) => sum + Number(calls), 0);
  return { ...Object.fromEntries(fields), flushes: String(flushes) };
}

export const readRedisInfo = async (client: Redis): Promise<Readonly<Record<string, string>>> => ({
  ...parseRedisInfo(await client.info('all')),
  db: String(client.options.db ?? 0),
});
