import { createHeldSessions, defineFault, expectedFinding, type Lab, needs, suspect } from '../toolkit.js';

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
    const rootLoginMs = await measureMs(() => lab.mysql.root('SELECT 1'));
    return nodeLoginMs - rootLoginMs;
  } finally {
    await sessions.end();
  }
}

/**
 * Every new MySQL connection is delayed, as when the server resolves client names through a slow DNS. The lab puts a sleep into
 * `init_connect`, which MySQL skips for root.
 */
export const mysqlSlow = defineFault({
  id: 'mysql-slow',
  title: 'the shared MySQL is slow to accept connections',
  worksOnRealNodes: true,
  slowToDiagnose: true,
  targetKind: 'none',
  requires: [needs.mysql],
  randomParameters: { delayMs: { min: 400, max: 1600, integer: true } },
  injectAfterNodesStart: ({ lab, parameter }) =>
    lab.mysql.script(`SET GLOBAL init_connect = 'DO SLEEP(${(parameter('delayMs') / 1000).toFixed(3)})'`),
  revert: ({ lab }) => lab.mysql.script("SET GLOBAL init_connect = ''"),
  async proveActive({ lab }) {
    const samplesMs: number[] = [];
    for (let sample = 0; sample < SAMPLES; sample++) samplesMs.push(await measureExtraLoginMs(lab));
    const sortedMs = samplesMs.toSorted((a, b) => a - b);
    const medianMs = Math.round(sortedMs[Math.floor(SAMPLES / 2)] ?? 0);
    return {
      isActive: medianMs >= MIN_EXTRA_LOGIN_MS,
      observed: `a login of the nodes' account takes ${medianMs} ms longer than one of root`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'database', fixCategory: 'infrastructure', suspects: [suspect.store('mysql')] }),
});
