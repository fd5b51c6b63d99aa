import { expect, test } from 'vitest';
import { parseRedisInfo } from './redis-info.js';

test('keeps the INFO fields that explain lost keys and rejected writes, and adds up both kinds of flush', () => {
  const info = [
    '# Server',
    'run_id:abc',
    'config_file:/etc/redis.conf',
    'role:slave',
    'master_host:fd00::1',
    'cmdstat_flushall:calls=2,usec=1',
    'cmdstat_flushdb:calls=3,usec=1',
  ];
  expect(parseRedisInfo(info.join('\r\n'))).toEqual({ run_id: 'abc', role: 'slave', master_host: 'fd00::1', flushes: '5' });
});
