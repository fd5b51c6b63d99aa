import { setTimeout } from 'node:timers/promises';
import type { Lab } from '../lab.js';
import { againAndAgain, type Repeated } from './again-and-again.js';
import { defineFault } from './define-fault.js';
import { expected, suspect } from './expect.js';
import { type HeldSessions, heldSessions, refusalOf } from './mysql-sessions.js';

interface Full {
  readonly sessions: HeldSessions;
  readonly before: number;
  readonly refilling: Repeated;
}

const limitOf = async ({ mysql }: Lab): Promise<number> => Number((await mysql.root('SELECT @@GLOBAL.max_connections AS n'))[0]?.['n']);

/** How often in a row the server must refuse: a node's connection that ends meanwhile leaves its place. */
const REFUSALS = 5;

const REFILL_INTERVAL_MS = 200;

async function fill({ open }: HeldSessions): Promise<void> {
  for (let refused = 0; refused < REFUSALS; ) {
    try {
      await open('staging');
      refused = 0;
    } catch {
      refused++;
      await setTimeout(20);
    }
  }
}

/** Another client holds every connection that the shared MySQL accepts. */
export const mysqlConnectionLimit = defineFault<Full>({
  id: 'mysql-connection-limit',
  title: 'other clients hold every connection that the shared MySQL accepts',
  released: true,
  at: 'none',
  // The least that MariaDB takes is 10.
  ranges: { connections: [10, 80] },
  async standing({ lab, drawn }) {
    const [sessions, before] = [heldSessions(lab), await limitOf(lab)];
    await lab.mysql.script(`SET GLOBAL max_connections = ${Math.round(drawn('connections'))}`);
    await fill(sessions);
    // A node may close an idle connection later, and the free place would end the fault.
    return { sessions, before, refilling: againAndAgain(lab, REFILL_INTERVAL_MS, () => fill(sessions)) };
  },
  async undo({ lab }, full) {
    await full?.refilling.stop();
    await full?.sessions.end();
    if (full !== undefined) await lab.mysql.script(`SET GLOBAL max_connections = ${full.before}`);
  },
  async prove({ lab }) {
    const refusal = await refusalOf(lab, 'production');
    return { inForce: refusal?.includes('Too many connections') === true, seen: `one more connection: ${refusal ?? 'accepted'}` };
  },
  expect: () => expected(null, 'database', 'infrastructure', suspect.store('mysql')),
});
