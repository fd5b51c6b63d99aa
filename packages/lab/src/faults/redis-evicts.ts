import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../lab.js';
import { againAndAgain, type Repeated } from './again-and-again.js';
import { defineFault } from './define-fault.js';
import { expected, suspect } from './expect.js';

const ROOM = 4 * 1024 * 1024;
const EVERY_MS = 100;
const PROVEN_WITHIN_MS = 1_000;
/** On a busy machine. */
const FULL_WITHIN_MS = 20_000;

/** Writes so many values of a kilobyte. */
const FILL = "for i = 1, tonumber(ARGV[1]) do redis.call('SET', 'shop:cart:' .. ARGV[2] .. i, string.rep('x', 1000), 'EX', 3600) end";

const evictedKeys = async ({ redis }: Lab): Promise<number> =>
  Number(/^evicted_keys:(\d+)/m.exec(String(await redis.command('INFO', 'stats')))?.[1]);

/** Another application fills the shared Redis, which makes room by evicting any key. */
export const redisEvicts = defineFault<Repeated>({
  id: 'redis-evicts',
  title: 'another application fills the shared Redis, which evicts cached responses',
  released: true,
  at: 'none',
  ranges: { kilobytesPerSecond: [4_000, 20_000] },
  async starting({ lab, drawn }) {
    const used = Number(/^used_memory:(\d+)/m.exec(String(await lab.redis.command('INFO', 'memory')))?.[1]);
    await lab.redis.command('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-random');
    await lab.redis.command('CONFIG', 'SET', 'maxmemory', String(used + ROOM));
    const values = String(Math.round((drawn('kilobytesPerSecond') * EVERY_MS) / 1000));
    let turn = 0;
    const before = await evictedKeys(lab);
    const filling = againAndAgain(lab, EVERY_MS, () => lab.redis.command('EVAL', FILL, '0', values, `${turn++}:`));
    const until = Date.now() + FULL_WITHIN_MS;
    while ((await evictedKeys(lab)) === before && Date.now() < until) await sleep(EVERY_MS);
    return filling;
  },
  async undo({ lab }, state) {
    await state?.stop();
    await lab.redis.command('FLUSHDB');
    await lab.redis.command('CONFIG', 'SET', 'maxmemory', '0');
    await lab.redis.command('CONFIG', 'SET', 'maxmemory-policy', 'noeviction');
  },
  async prove({ lab }) {
    const before = await evictedKeys(lab);
    await sleep(PROVEN_WITHIN_MS);
    const keys = (await evictedKeys(lab)) - before;
    return { inForce: keys > 0, seen: `Redis evicted ${keys} keys in ${PROVEN_WITHIN_MS} ms` };
  },
  expect: () => expected(null, 'cache', 'infrastructure', suspect.store('redis')),
});
