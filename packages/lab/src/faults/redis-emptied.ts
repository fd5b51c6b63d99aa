import { setTimeout as sleep } from 'node:timers/promises';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { readRedisCounter } from './observe/redis-counters.js';
import { type BackgroundTask, repeatInBackground } from './repeat-in-background.js';

/** This is longer than the whole range of `everyMs`. */
const PROOF_DURATION_MS = 3_000;

/**
 * Fault: another client flushes the shared Redis repeatedly, like a test suite that points at production. The lab sends FLUSHDB in a loop.
 * The proof shows that Redis's counter of that command rises.
 */
export const redisEmptied = defineFault<BackgroundTask>({
  id: 'redis-emptied',
  title: 'another client flushes the shared Redis repeatedly',
  released: true,
  at: 'none',
  ranges: { everyMs: [250, 2_000] },
  starting: async ({ lab, drawn }) => repeatInBackground(lab, drawn('everyMs'), () => lab.redis.command('FLUSHDB')),
  undo: async (_, state) => state?.stop(),
  async prove({ lab }) {
    const before = await readRedisCounter(lab, 'commandstats', 'flushdb');
    await sleep(PROOF_DURATION_MS);
    const flushes = (await readRedisCounter(lab, 'commandstats', 'flushdb')) - before;
    return { inForce: flushes > 0, seen: `Redis counted ${flushes} FLUSHDB in ${PROOF_DURATION_MS} ms` };
  },
  expect: () => expectedFinding(null, 'cache', 'infrastructure', suspect.store('redis')),
});
