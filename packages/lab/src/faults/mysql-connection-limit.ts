import { setTimeout } from 'node:timers/promises';
import type { Lab } from '../lab.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { createHeldSessions, type HeldSessions, tryNodeLogin } from './mysql-sessions.js';
import { type BackgroundTask, repeatInBackground } from './repeat-in-background.js';

interface FaultState {
  readonly sessions: HeldSessions;
  /** The value of `max_connections` before the fault. */
  readonly before: number;
  readonly refilling: BackgroundTask;
}

const readMaxConnections = async ({ mysql }: Lab): Promise<number> =>
  Number((await mysql.root('SELECT @@GLOBAL.max_connections AS n'))[0]?.['n']);

/** The server counts as full after this many refusals in a row, because a node's connection may end meanwhile and free a slot. */
const REFUSALS_WHEN_FULL = 5;

const REFILL_INTERVAL_MS = 200;

async function occupyAllConnections({ open }: HeldSessions): Promise<void> {
  for (let refused = 0; refused < REFUSALS_WHEN_FULL; ) {
    try {
      await open('staging');
      refused = 0;
    } catch {
      refused++;
      await setTimeout(20);
    }
  }
}

/**
 * Fault: another client holds every connection that the shared MySQL accepts. The lab lowers `max_connections` and keeps all slots
 * occupied. The proof shows that one more login gets "Too many connections".
 */
export const mysqlConnectionLimit = defineFault<FaultState>({
  id: 'mysql-connection-limit',
  title: 'other clients hold every connection that the shared MySQL accepts',
  released: true,
  at: 'none',
  // MariaDB accepts no limit below 10.
  ranges: { connections: [10, 80] },
  async standing({ lab, drawn }) {
    const [sessions, before] = [createHeldSessions(lab), await readMaxConnections(lab)];
    await lab.mysql.script(`SET GLOBAL max_connections = ${Math.round(drawn('connections'))}`);
    await occupyAllConnections(sessions);
    // A node may close an idle connection later, and the free slot would end the fault.
    return { sessions, before, refilling: repeatInBackground(lab, REFILL_INTERVAL_MS, () => occupyAllConnections(sessions)) };
  },
  async undo({ lab }, state) {
    await state?.refilling.stop();
    await state?.sessions.end();
    if (state !== undefined) await lab.mysql.script(`SET GLOBAL max_connections = ${state.before}`);
  },
  async prove({ lab }) {
    const refusal = await tryNodeLogin(lab, 'production');
    return { inForce: refusal?.includes('Too many connections') === true, seen: `one more connection: ${refusal ?? 'accepted'}` };
  },
  expect: () => expectedFinding(null, 'database', 'infrastructure', suspect.store('mysql')),
});
