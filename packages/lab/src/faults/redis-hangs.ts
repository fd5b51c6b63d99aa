import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { sendsAnyData } from './observe/sends-any-data.js';
import { listens } from './observe/tcp.js';

const TIMEOUT_MS = 1000;

/**
 * Fault: the shared Redis hangs. The lab freezes its process. The proof shows that the port still accepts connections but PING gets no
 * response.
 */
export const redisHangs = defineFault({
  id: 'redis-hangs',
  title: 'the shared Redis accepts connections and never responds',
  released: true,
  waits: true,
  at: 'none',
  started: async ({ lab }) => lab.redis.freeze(),
  undo: async ({ lab }) => lab.redis.thaw(),
  async prove({ lab }) {
    const isOpen = await listens(lab.redis.endpoint);
    const responds = await sendsAnyData(lab.redis.endpoint, TIMEOUT_MS, 'PING\r\n');
    return {
      inForce: isOpen && !responds,
      seen: `its port is ${isOpen ? 'open' : 'closed'}, and PING gets ${responds ? 'a response' : 'nothing'}`,
    };
  },
  expect: () => expectedFinding(null, 'cache', 'infrastructure', suspect.store('redis')),
});
