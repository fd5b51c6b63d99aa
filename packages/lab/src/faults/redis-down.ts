import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { listens } from './observe/tcp.js';

/**
 * Fault: the shared Redis stops while the nodes run, and loses its data. The proof shows that its port is closed and that every node is
 * still running.
 */
export const redisDown = defineFault({
  id: 'redis-down',
  title: 'the shared Redis is down',
  released: true,
  at: 'none',
  waits: true,
  started: ({ lab }) => lab.redis.stop(),
  undo: ({ lab }) => lab.redis.start(),
  async prove({ lab }) {
    const isOpen = await listens(lab.redis.endpoint);
    const runningNodes = lab.nodes.filter((node) => node.running()).length;
    return {
      inForce: !isOpen && runningNodes === lab.nodes.length,
      seen: `its port is ${isOpen ? 'open' : 'closed'}; ${runningNodes} nodes run`,
    };
  },
  expect: () => expectedFinding(null, 'cache', 'infrastructure', suspect.store('redis')),
});
