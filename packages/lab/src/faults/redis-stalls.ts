import { setTimeout as sleep } from 'node:timers/promises';
import { againAndAgain, type Repeated } from './again-and-again.js';
import { defineFault } from './define-fault.js';
import { expected, suspect } from './expect.js';
import { countedByRedis } from './observe/redis-counters.js';

const PROVEN_WITHIN_MS = 3_000;

/** The shared Redis answers nobody for a while, again and again: a slow disk, or large commands of others. */
export const redisStalls = defineFault<Repeated>({
  id: 'redis-stalls',
  title: 'the shared Redis stalls again and again',
  released: true,
  at: 'none',
  ranges: { stallMs: [250, 1_000], betweenMs: [200, 1_000] },
  starting: async ({ lab, drawn }) => {
    const stallMs = Math.round(drawn('stallMs'));
    return againAndAgain(lab, stallMs + drawn('betweenMs'), () => lab.redis.command('CLIENT', 'PAUSE', String(stallMs), 'ALL'));
  },
  undo: async (_, state) => state?.stop(),
  async prove({ lab }) {
    const before = await countedByRedis(lab, 'commandstats', 'client|pause');
    await sleep(PROVEN_WITHIN_MS);
    const times = (await countedByRedis(lab, 'commandstats', 'client|pause')) - before;
    return { inForce: times > 0, seen: `Redis counted ${times} pauses in ${PROVEN_WITHIN_MS} ms` };
  },
  expect: () => expected(null, 'cache', 'infrastructure', suspect.store('redis')),
});
