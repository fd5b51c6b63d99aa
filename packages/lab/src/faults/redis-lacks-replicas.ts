import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { proveRedisRefusesWrites } from './redis-refuses.js';

/**
 * Fault: the shared Redis accepts writes only while it has replicas, and has lost them. The lab, whose Redis has none, sets
 * `min-replicas-to-write`. The proof shows that a chat causes NOREPLICAS errors in Redis.
 */
export const redisLacksReplicas = defineFault({
  id: 'redis-lacks-replicas',
  title: 'the shared Redis has too few replicas and refuses writes',
  like: 'redis-read-only',
  released: true,
  at: 'none',
  started: ({ lab }) => lab.redis.command('CONFIG', 'SET', 'min-replicas-to-write', '1').then(() => undefined),
  undo: ({ lab }) => lab.redis.command('CONFIG', 'SET', 'min-replicas-to-write', '0').then(() => undefined),
  prove: ({ lab }) => proveRedisRefusesWrites(lab, 'NOREPLICAS'),
  expect: () => expectedFinding(null, 'cache', 'infrastructure', suspect.store('redis')),
});
