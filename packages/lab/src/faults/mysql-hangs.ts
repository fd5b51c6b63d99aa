import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { sendsAnyData } from './observe/sends-any-data.js';
import { listens } from './observe/tcp.js';

const TIMEOUT_MS = 1000;

/**
 * Fault: the shared MySQL hangs, as on an unresponsive disk. The lab freezes its process. The proof shows that the port still accepts
 * connections but the server sends no greeting.
 */
export const mysqlHangs = defineFault({
  id: 'mysql-hangs',
  title: 'the shared MySQL accepts connections and never responds',
  released: true,
  waits: true,
  at: 'none',
  started: async ({ lab }) => lab.mysql.freeze(),
  undo: async ({ lab }) => lab.mysql.thaw(),
  async prove({ lab }) {
    const isOpen = await listens(lab.mysql.endpoint);
    const sendsGreeting = await sendsAnyData(lab.mysql.endpoint, TIMEOUT_MS);
    return {
      inForce: isOpen && !sendsGreeting,
      seen: `its port is ${isOpen ? 'open' : 'closed'}, and it ${sendsGreeting ? 'sends a greeting' : 'sends nothing'}`,
    };
  },
  expect: () => expectedFinding(null, 'database', 'infrastructure', suspect.store('mysql')),
});
