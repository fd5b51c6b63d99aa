import { setTimeout as sleep } from 'node:timers/promises';
import { againAndAgain, type Repeated } from './again-and-again.js';
import { defineFault } from './define-fault.js';
import { expected, suspect } from './expect.js';

const PROVEN_WITHIN_MS = 5_000;
const LOOK_MS = 50;

/** The shared MySQL answers nobody for a while, again and again: a disk that is busy with backups, or a host without processor time. */
export const mysqlStalls = defineFault<Repeated>({
  id: 'mysql-stalls',
  title: 'the shared MySQL stalls again and again',
  released: true,
  at: 'none',
  ranges: { stallMs: [500, 2_000], betweenMs: [300, 1_200] },
  standing: async ({ lab, drawn }) =>
    againAndAgain(lab, drawn('betweenMs'), async () => {
      await lab.mysql.freeze();
      await sleep(drawn('stallMs'));
      await lab.mysql.thaw();
    }),
  undo: async (_, state) => state?.stop(),
  async prove({ lab, drawn }) {
    const took: number[] = [];
    for (const from = performance.now(); performance.now() - from < PROVEN_WITHIN_MS; await sleep(LOOK_MS)) {
      const sentMs = performance.now();
      await lab.mysql.root('SELECT 1');
      took.push(Math.round(performance.now() - sentMs));
    }
    const [least, most] = [Math.min(...took), Math.max(...took)];
    return { inForce: most >= 0.5 * drawn('stallMs') && least < 0.5 * drawn('stallMs'), seen: `SELECT 1 takes ${least} to ${most} ms` };
  },
  expect: () => expected(null, 'database', 'infrastructure', suspect.store('mysql')),
});
