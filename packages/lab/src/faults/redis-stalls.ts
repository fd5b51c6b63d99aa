import { setTimeout as sleep } from 'node:timers/promises';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { readRedisCounter } from './observe/redis-counters.js';
import { type BackgroundTask, repeatInBackground } from './repeat-in-background.js';

/** This is longer than the longest cycle of a stall and the gap after it. */
const PROOF_DURATION_MS = 3_000;

/**
 * Fault: the shared Redis stalls repeatedly, as with a slow disk or other clients' large commands. The lab sends CLIENT PAUSE in a loop.
 * The proof shows that Redis's counter of that command rises.
 */
export const redisStalls = defineFault<BackgroundTask>({
  id: 'redis-stalls',
  title: 'the shared Redis stalls repeatedly',
  released: true,
  at: 'none',
  ranges: { stallMs: [250, 1_000], betweenMs: [200, 1_000] },
  starting: async ({ lab, drawn }) => {
    const stallMs = Math.round(drawn('stallMs'));
    return repeatInBackground(lab, stallMs + drawn('betweenMs'), () => lab.redis.command('CLIENT', 'PAUSE', String(stallMs), 'ALL'));
  },
  undo: async (_, state) => state?.stop(),
  async prove({ lab }) {
    const before = await readRedisCounter(lab, 'commandstats', 'client|pause');
    await sleep(PROOF_DURATION_MS);
    const pauses = (await readRedisCounter(lab, 'commandstats', 'client|pause')) - before;
    return { inForce: pauses > 0, seen: `Redis counted ${pauses} pauses in ${PROOF_DURATION_MS} ms` };
  },
  expect: () => expectedFinding(null, 'cache', 'infrastructure', suspect.store('redis')),
});
