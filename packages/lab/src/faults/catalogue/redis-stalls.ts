import { setTimeout as sleep } from 'node:timers/promises';
import { type BackgroundTask, defineFault, expectedFinding, needs, readRedisCounter, repeatInBackground, suspect } from '../toolkit.js';

/** The proof waits this long, which exceeds the longest stall (`stallMs` below) plus the longest gap after it (`betweenMs`). */
const PROOF_DURATION_MS = 3_000;

/** The shared Redis stalls repeatedly, as with a slow disk or other clients' large commands. */
export const redisStalls = defineFault<BackgroundTask>({
  id: 'redis-stalls',
  title: 'the shared Redis stalls repeatedly',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.redis],
  randomParameters: { stallMs: { min: 250, max: 1_000, integer: true }, betweenMs: { min: 200, max: 1_000 } },
  injectBeforeNodesStart: async ({ lab, parameter }) => {
    const stallMs = Math.round(parameter('stallMs'));
    return repeatInBackground(lab, stallMs + parameter('betweenMs'), () => lab.redis.command('CLIENT', 'PAUSE', String(stallMs), 'ALL'));
  },
  revert: async (_context, stallLoop) => stallLoop?.stop(),
  async proveActive({ lab }) {
    // `client|pause` is the name of CLIENT PAUSE in Redis's statistics.
    const pausesBefore = await readRedisCounter(lab, 'commandstats', 'client|pause');
    await sleep(PROOF_DURATION_MS);
    const pauses = (await readRedisCounter(lab, 'commandstats', 'client|pause')) - pausesBefore;
    return { isActive: pauses > 0, observed: `Redis counted ${pauses} pauses in ${PROOF_DURATION_MS} ms` };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
