import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { replyWithin } from './observe/reply.js';

const TIMEOUT_MS = 1000;

/**
 * Fault: the balancer accepts requests and never forwards them. The lab installs a handler that claims every request (by returning true)
 * and does nothing. The proof shows that `GET /` times out through the balancer and succeeds on every node.
 */
export const balancerHangs = defineFault({
  id: 'balancer-hangs',
  title: 'the balancer accepts requests and never responds',
  released: true,
  waits: true,
  engine: 'native',
  at: 'none',
  started: async ({ lab }) => lab.balancer.interpose(() => true),
  undo: async ({ lab }) => lab.balancer.interpose(undefined),
  async prove({ lab }) {
    const balancerReply = await replyWithin(`${lab.balancer.url}/`, TIMEOUT_MS);
    const directReplies = await Promise.all(lab.nodes.map(({ url }) => replyWithin(`${url}/`, TIMEOUT_MS)));
    return {
      inForce: balancerReply === undefined && directReplies.every((reply) => reply?.status === 200),
      seen: `through the balancer GET / gets ${balancerReply?.status ?? 'no response'}, directly ${directReplies.map((reply) => reply?.status ?? 'none').join(', ')}`,
    };
  },
  expect: () => expectedFinding(null, 'balancer', 'infrastructure', suspect.balancer),
});
