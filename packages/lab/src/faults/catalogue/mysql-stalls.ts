import { setTimeout as sleep } from 'node:timers/promises';
import { type BackgroundTask, defineFault, expectedFinding, needs, repeatInBackground, suspect } from '../toolkit.js';

const PROOF_DURATION_MS = 5_000;
const POLL_INTERVAL_MS = 50;

/** The shared MySQL stalls repeatedly, as with a disk that is busy with backups or a starved host. */
export const mysqlStalls = defineFault<BackgroundTask>({
  id: 'mysql-stalls',
  title: 'the shared MySQL stalls repeatedly',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.mysql],
  randomParameters: { stallMs: { min: 500, max: 2_000 }, betweenMs: { min: 300, max: 1_200 } },
  injectAndReturnState: async ({ lab, parameter }) =>
    repeatInBackground(lab, parameter('betweenMs'), async () => {
      await lab.mysql.freeze();
      await sleep(parameter('stallMs'));
      await lab.mysql.thaw();
    }),
  revert: async (_context, stallLoop) => stallLoop?.stop(),
  async proveActive({ lab, parameter }) {
    const durationsMs: number[] = [];
    const startMs = performance.now();
    while (performance.now() - startMs < PROOF_DURATION_MS) {
      const sentMs = performance.now();
      await lab.mysql.root('SELECT 1');
      durationsMs.push(Math.round(performance.now() - sentMs));
      await sleep(POLL_INTERVAL_MS);
    }
    const fastestMs = Math.min(...durationsMs);
    const slowestMs = Math.max(...durationsMs);
    // A query counts as stalled if it waited for at least half of a stall.
    const thresholdMs = 0.5 * parameter('stallMs');
    return {
      isActive: slowestMs >= thresholdMs && fastestMs < thresholdMs,
      observed: `SELECT 1 takes ${fastestMs} to ${slowestMs} ms`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'database', fixCategory: 'infrastructure', suspects: [suspect.store('mysql')] }),
});
