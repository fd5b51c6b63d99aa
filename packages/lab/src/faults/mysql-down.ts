import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { listens } from './observe/tcp.js';

/** Fault: the shared MySQL stops while the nodes run. The proof shows that its port is closed and that every node is still running. */
export const mysqlDown = defineFault({
  id: 'mysql-down',
  title: 'the shared MySQL is down',
  released: true,
  at: 'none',
  started: ({ lab }) => lab.mysql.stop(),
  undo: ({ lab }) => lab.mysql.start(),
  async prove({ lab }) {
    const isOpen = await listens(lab.mysql.endpoint);
    const runningNodes = lab.nodes.filter((node) => node.running()).length;
    return {
      inForce: !isOpen && runningNodes === lab.nodes.length,
      seen: `its port is ${isOpen ? 'open' : 'closed'}; ${runningNodes} nodes run`,
    };
  },
  expect: () => expectedFinding(null, 'database', 'infrastructure', suspect.store('mysql')),
});
