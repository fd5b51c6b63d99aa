import { setTimeout as sleep } from 'node:timers/promises';
import { type BackgroundTask, defineFault, expectedFinding, needs, readRedisCounter, repeatInBackground, suspect } from '../toolkit.js';

/** The proof waits this long, which exceeds the longest pause between 2 flushes (`everyMs` below). */
const PROOF_DURATION_MS = 3_000;

/** Another client flushes the shared Redis repeatedly, like a test suite that points at production. */
export const redisEmptied = defineFault<BackgroundTask>({
  id: 'redis-emptied',
  title: 'another client flushes the shared Redis repeatedly',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.redis],
  randomParameters: { everyMs: { min: 250, max: 2_000 } },
  injectBeforeNodesStart: async ({ lab, parameter }) => repeatInBackground(lab, parameter('everyMs'), () => lab.redis.command('FLUSHDB')),
  revert: async (_context, flushLoop) => flushLoop?.stop(),
  async proveActive({ lab }) {
    const flushesBefore = await readRedisCounter(lab, 'commandstats', 'flushdb');
    await sleep(PROOF_DURATION_MS);
    const flushes = (await readRedisCounter(lab, 'commandstats', 'flushdb')) - flushesBefore;
    return { isActive: flushes > 0, observed: `Redis counted ${flushes} FLUSHDB in ${PROOF_DURATION_MS} ms` };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
