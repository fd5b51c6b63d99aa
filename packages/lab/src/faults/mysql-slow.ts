import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { createHeldSessions } from './mysql-sessions.js';

const SAMPLES = 3;
/** On a healthy server, one account's login never takes this much longer than another's. */
const MIN_EXTRA_LOGIN_MS = 300;

async function measureMs(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

/**
 * Measures how much longer a login and first statement take for the nodes' account than for root. Comparing them cancels out a busy
 * machine.
 */
async function measureExtraLoginMs(lab: Lab): Promise<number> {
  const sessions = createHeldSessions(lab);
  try {
    const nodeLoginMs = await measureMs(async () => (await sessions.open('production')).query('SELECT 1'));
    return nodeLoginMs - (await measureMs(() => lab.mysql.root('SELECT 1')));
  } finally {
    await sessions.end();
  }
}

/**
 * Fault: every new MySQL connection is delayed, as when the server resolves client names through a slow DNS. The lab puts a sleep into
 * `init_connect`, which MySQL skips for root. The proof takes the median of 3 comparisons between the nodes' account and root.
 */
export const mysqlSlow = defineFault({
  id: 'mysql-slow',
  title: 'the shared MySQL is slow to accept connections',
  released: true,
  waits: true,
  at: 'none',
  ranges: { delayMs: [400, 1600] },
  started: ({ lab, drawn }) => lab.mysql.script(`SET GLOBAL init_connect = 'DO SLEEP(${(drawn('delayMs') / 1000).toFixed(3)})'`),
  undo: ({ lab }) => lab.mysql.script("SET GLOBAL init_connect = ''"),
  async prove({ lab }) {
    const samplesMs: number[] = [];
    for (let sample = 0; sample < SAMPLES; sample++) samplesMs.push(await measureExtraLoginMs(lab));
    const medianMs = Math.round(samplesMs.toSorted((a, b) => a - b)[1] ?? 0);
    return { inForce: medianMs >= MIN_EXTRA_LOGIN_MS, seen: `a login of the nodes' account takes ${medianMs} ms longer than one of root` };
  },
  expect: () => expectedFinding(null, 'database', 'infrastructure', suspect.store('mysql')),
});
