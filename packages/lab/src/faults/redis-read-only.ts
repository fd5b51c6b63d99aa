import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { proveRedisRefusesWrites } from './redis-refuses.js';

/**
 * Fault: after a failover the shared Redis is a read-only replica whose primary is gone. The lab makes it a replica of port 1, where
 * nothing listens. The proof shows that a chat causes READONLY errors in Redis.
 */
export const redisReadOnly = defineFault({
  id: 'redis-read-only',
  title: 'the shared Redis is a read-only replica',
  released: true,
  at: 'none',
  started: ({ lab }) => lab.redis.command('REPLICAOF', '127.0.0.1', '1').then(() => undefined),
  undo: ({ lab }) => lab.redis.command('REPLICAOF', 'NO', 'ONE').then(() => undefined),
  prove: ({ lab }) => proveRedisRefusesWrites(lab, 'READONLY'),
  expect: () => expectedFinding(null, 'cache', 'infrastructure', suspect.store('redis')),
});
