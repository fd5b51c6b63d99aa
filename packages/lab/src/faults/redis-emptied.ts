import { setTimeout as sleep } from 'node:timers/promises';
import { againAndAgain, type Repeated } from './again-and-again.js';
import { defineFault } from './define-fault.js';
import { expected, suspect } from './expect.js';
import { countedByRedis } from './observe/redis-counters.js';

const PROVEN_WITHIN_MS = 3_000;

/** Another client empties the shared Redis again and again: a test suite pointed at production. */
export const redisEmptied = defineFault<Repeated>({
  id: 'redis-emptied',
  title: 'another client empties the shared Redis again and again',
  released: true,
  at: 'none',
  ranges: { everyMs: [250, 2_000] },
  starting: async ({ lab, drawn }) => againAndAgain(lab, drawn('everyMs'), () => lab.redis.command('FLUSHDB')),
  undo: async (_, state) => state?.stop(),
  async prove({ lab }) {
    const before = await countedByRedis(lab, 'commandstats', 'flushdb');
    await sleep(PROVEN_WITHIN_MS);
    const times = (await countedByRedis(lab, 'commandstats', 'flushdb')) - before;
    return { inForce: times > 0, seen: `Redis counted ${times} FLUSHDB in ${PROVEN_WITHIN_MS} ms` };
  },
  expect: () => expected(null, 'cache', 'infrastructure', suspect.store('redis')),
});
