import { setTimeout } from 'node:timers/promises';
import {
  type BackgroundTask,
  createHeldSessions,
  defineFault,
  expectedFinding,
  type HeldSessions,
  type Lab,
  needs,
  repeatInBackground,
  suspect,
  tryNodeLogin,
} from '../toolkit.js';

interface FaultState {
  readonly sessions: HeldSessions;
  readonly originalLimit: number;
  /** Keeps occupying slots that become free. */
  readonly refilling: BackgroundTask;
}

async function readMaxConnections({ mysql }: Lab): Promise<number> {
  const [row] = await mysql.root('SELECT @@GLOBAL.max_connections AS n');
  return Number(row?.['n']);
}

/** The server counts as full after this many refusals in a row. One is not enough, because a node may free a slot just after it. */
const REFUSALS_WHEN_FULL = 5;

const REFILL_INTERVAL_MS = 200;
const RETRY_DELAY_MS = 20;

/** The sessions use the staging environment's account, so staging acts as the other client. */
async function occupyAllConnections({ open }: HeldSessions): Promise<void> {
  for (let refused = 0; refused < REFUSALS_WHEN_FULL;) {
    try {
      await open('staging');
      refused = 0;
    } catch {
      refused++;
      await setTimeout(RETRY_DELAY_MS);
    }
  }
}

export const mysqlConnectionLimit = defineFault<FaultState>({
  id: 'mysql-connection-limit',
  title: 'other clients hold every connection that the shared MySQL accepts',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.mysql],
  // MariaDB accepts no limit below 10.
  randomParameters: { connections: { min: 10, max: 80, integer: true } },
  async injectAndReturnState({ lab, parameter }) {
    const sessions = createHeldSessions(lab);
    const originalLimit = await readMaxConnections(lab);
    await lab.mysql.script(`SET GLOBAL max_connections = ${Math.round(parameter('connections'))}`);
    await occupyAllConnections(sessions);
    // A node may close an idle connection later, and the free slot would end the fault.
    return { sessions, originalLimit, refilling: repeatInBackground(lab, REFILL_INTERVAL_MS, () => occupyAllConnections(sessions)) };
  },
  async revert({ lab }, state) {
    await state?.refilling.stop();
    await state?.sessions.end();
    if (state !== undefined) await lab.mysql.script(`SET GLOBAL max_connections = ${state.originalLimit}`);
  },
  async proveActive({ lab }) {
    const refusal = await tryNodeLogin(lab, 'production');
    return { isActive: refusal?.includes('Too many connections') === true, observed: `one more connection: ${refusal ?? 'accepted'}` };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'database', fixCategory: 'infrastructure', suspects: [suspect.store('mysql')] }),
});
