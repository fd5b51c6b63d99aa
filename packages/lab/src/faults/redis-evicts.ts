import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { type BackgroundTask, repeatInBackground } from './repeat-in-background.js';

const HEADROOM_BYTES = 4 * 1024 * 1024;
const WRITE_INTERVAL_MS = 100;
const PROOF_DURATION_MS = 1_000;
/** The injection waits this long for the first eviction, which is enough on a busy machine. */
const FILL_TIMEOUT_MS = 20_000;

/** This Lua script writes ARGV[1] values of 1 kB. ARGV[2] makes their keys unique. */
const FILL_SCRIPT =
  "for i = 1, tonumber(ARGV[1]) do redis.call('SET', 'shop:cart:' .. ARGV[2] .. i, string.rep('x', 1000), 'EX', 3600) end";

const evictedKeys = async ({ redis }: Lab): Promise<number> =>
  Number(/^evicted_keys:(\d+)/m.exec(String(await redis.command('INFO', 'stats')))?.[1]);

/**
 * Fault: another application fills the shared Redis, which then evicts random keys. The lab sets a memory limit just above the current use
 * and keeps writing. The proof shows that Redis's eviction counter rises.
 */
export const redisEvicts = defineFault<BackgroundTask>({
  id: 'redis-evicts',
  title: 'another application fills the shared Redis, which evicts cached responses',
  released: true,
  at: 'none',
  ranges: { kilobytesPerSecond: [4_000, 20_000] },
  async starting({ lab, drawn }) {
    const usedBytes = Number(/^used_memory:(\d+)/m.exec(String(await lab.redis.command('INFO', 'memory')))?.[1]);
    await lab.redis.command('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-random');
    await lab.redis.command('CONFIG', 'SET', 'maxmemory', String(usedBytes + HEADROOM_BYTES));
    const valuesPerBatch = String(Math.round((drawn('kilobytesPerSecond') * WRITE_INTERVAL_MS) / 1000));
    let batch = 0;
    const before = await evictedKeys(lab);
    const filling = repeatInBackground(lab, WRITE_INTERVAL_MS, () =>
      lab.redis.command('EVAL', FILL_SCRIPT, '0', valuesPerBatch, `${batch++}:`),
    );
    const deadline = Date.now() + FILL_TIMEOUT_MS;
    while ((await evictedKeys(lab)) === before && Date.now() < deadline) await sleep(WRITE_INTERVAL_MS);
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
    await sleep(PROOF_DURATION_MS);
    const keys = (await evictedKeys(lab)) - before;
    return { inForce: keys > 0, seen: `Redis evicted ${keys} keys in ${PROOF_DURATION_MS} ms` };
  },
  expect: () => expectedFinding(null, 'cache', 'infrastructure', suspect.store('redis')),
});
