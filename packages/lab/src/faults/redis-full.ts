import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { proveRedisRefusesWrites } from './redis-refuses.js';

/**
 * Fault: the shared Redis is over its memory limit and evicts nothing, so it serves reads and refuses writes. The lab sets the limit below
 * the current use. The proof shows that a chat causes OOM errors in Redis.
 */
export const redisFull = defineFault({
  id: 'redis-full',
  title: 'the shared Redis is full and refuses writes',
  released: true,
  at: 'none',
  ranges: { timesOverLimit: [1.5, 12] },
  async started({ lab, drawn }) {
    const usedBytes = Number(/^used_memory:(\d+)/m.exec(String(await lab.redis.command('INFO', 'memory')))?.[1]);
    await lab.redis.command('CONFIG', 'SET', 'maxmemory-policy', 'noeviction');
    await lab.redis.command('CONFIG', 'SET', 'maxmemory', String(Math.round(usedBytes / drawn('timesOverLimit'))));
  },
  undo: ({ lab }) => lab.redis.command('CONFIG', 'SET', 'maxmemory', '0').then(() => undefined),
  prove: ({ lab }) => proveRedisRefusesWrites(lab, 'OOM'),
  expect: () => expectedFinding(null, 'cache', 'infrastructure', suspect.store('redis')),
});
