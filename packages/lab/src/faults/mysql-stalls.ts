import { setTimeout as sleep } from 'node:timers/promises';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { type BackgroundTask, repeatInBackground } from './repeat-in-background.js';

const PROOF_DURATION_MS = 5_000;
const POLL_INTERVAL_MS = 50;

/**
 * Fault: the shared MySQL stalls repeatedly, as with a disk that is busy with backups or a starved host. The lab freezes and thaws its
 * process in a loop. The proof times `SELECT 1` for longer than one cycle, and expects both a fast and a stalled query.
 */
export const mysqlStalls = defineFault<BackgroundTask>({
  id: 'mysql-stalls',
  title: 'the shared MySQL stalls repeatedly',
  released: true,
  at: 'none',
  ranges: { stallMs: [500, 2_000], betweenMs: [300, 1_200] },
  standing: async ({ lab, drawn }) =>
    repeatInBackground(lab, drawn('betweenMs'), async () => {
      await lab.mysql.freeze();
      await sleep(drawn('stallMs'));
      await lab.mysql.thaw();
    }),
  undo: async (_, state) => state?.stop(),
  async prove({ lab, drawn }) {
    const durationsMs: number[] = [];
    for (const startMs = performance.now(); performance.now() - startMs < PROOF_DURATION_MS; await sleep(POLL_INTERVAL_MS)) {
      const sentMs = performance.now();
      await lab.mysql.root('SELECT 1');
      durationsMs.push(Math.round(performance.now() - sentMs));
    }
    const [fastestMs, slowestMs] = [Math.min(...durationsMs), Math.max(...durationsMs)];
    return {
      inForce: slowestMs >= 0.5 * drawn('stallMs') && fastestMs < 0.5 * drawn('stallMs'),
      seen: `SELECT 1 takes ${fastestMs} to ${slowestMs} ms`,
    };
  },
  expect: () => expectedFinding(null, 'database', 'infrastructure', suspect.store('mysql')),
});
