import { defineFault } from './define-fault.js';
import { expected, suspect } from './expect.js';
import { replyWithin } from './observe/reply.js';

const TIMEOUT_MS = 1000;

/** The balancer takes requests and passes none on. */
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
    const through = await replyWithin(`${lab.balancer.url}/`, TIMEOUT_MS);
    const direct = await Promise.all(lab.nodes.map(({ url }) => replyWithin(`${url}/`, TIMEOUT_MS)));
    return {
      inForce: through === undefined && direct.every((reply) => reply?.status === 200),
      seen: `through it GET / gets ${through?.status ?? 'no response'}, directly ${direct.map((reply) => reply?.status ?? 'none').join(', ')}`,
    };
  },
  expect: () => expected(null, 'balancer', 'infrastructure', suspect.balancer),
});
