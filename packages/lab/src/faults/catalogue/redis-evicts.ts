import { setTimeout as sleep } from 'node:timers/promises';
import {
  type BackgroundTask,
  defineFault,
  expectedFinding,
  type Lab,
  LabNotStarted,
  needs,
  repeatInBackground,
  suspect,
  waitUntil,
} from '../toolkit.js';

const HEADROOM_BYTES = 4 * 1024 * 1024;
const WRITE_INTERVAL_MS = 100;
const PROOF_DURATION_MS = 1_000;
/** The injection waits this long for the first eviction, which is enough on a busy machine. */
const FILL_TIMEOUT_MS = 20_000;

/** This Lua script writes ARGV[1] values of 1 kB. ARGV[2] makes their keys unique. */
const FILL_SCRIPT =
  "for i = 1, tonumber(ARGV[1]) do redis.call('SET', 'shop:cart:' .. ARGV[2] .. i, string.rep('x', 1000), 'EX', 3600) end";

async function countEvictedKeys({ redis }: Lab): Promise<number> {
  const statsInfo = String(await redis.command('INFO', 'stats'));
  return Number(/^evicted_keys:(\d+)/m.exec(statsInfo)?.[1]);
}

export const redisEvicts = defineFault<BackgroundTask>({
  id: 'redis-evicts',
  title: 'another application fills the shared Redis, which evicts cached responses',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.redis],
  randomParameters: { kilobytesPerSecond: { min: 4_000, max: 20_000 } },
  async injectBeforeNodesStart({ lab, parameter }) {
    const memoryInfo = String(await lab.redis.command('INFO', 'memory'));
    const usedBytes = Number(/^used_memory:(\d+)/m.exec(memoryInfo)?.[1]);
    await lab.redis.command('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-random');
    await lab.redis.command('CONFIG', 'SET', 'maxmemory', String(usedBytes + HEADROOM_BYTES));
    const valuesPerBatch = String(Math.round((parameter('kilobytesPerSecond') * WRITE_INTERVAL_MS) / 1000));
    let batch = 0;
    const evictedBefore = await countEvictedKeys(lab);
    // The '0' tells EVAL that no key names precede the script's arguments.
    const filling = repeatInBackground(lab, WRITE_INTERVAL_MS, () =>
      lab.redis.command('EVAL', FILL_SCRIPT, '0', valuesPerBatch, `${batch++}:`),
    );
    try {
      await waitUntil(async () => (await countEvictedKeys(lab)) !== evictedBefore, {
        timeoutMs: FILL_TIMEOUT_MS,
        timeoutError: () => new LabNotStarted('Failed to fill Redis: it has evicted no key. Please revert any other fault of Redis.'),
      });
    } catch (error) {
      // After an error here, `revert` does not get the task.
      await filling.stop();
      throw error;
    }
    return filling;
  },
  async revert({ lab }, filling) {
    await filling?.stop();
    await lab.redis.command('FLUSHDB');
    await lab.redis.command('CONFIG', 'SET', 'maxmemory', '0');
    await lab.redis.command('CONFIG', 'SET', 'maxmemory-policy', 'noeviction');
  },
  async proveActive({ lab }) {
    const evictedBefore = await countEvictedKeys(lab);
    await sleep(PROOF_DURATION_MS);
    const keys = (await countEvictedKeys(lab)) - evictedBefore;
    return { isActive: keys > 0, observed: `Redis evicted ${keys} keys in ${PROOF_DURATION_MS} ms` };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
