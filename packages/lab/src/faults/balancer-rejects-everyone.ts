import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { putBeforeBalancer, takeFromBalancer } from './edges.js';
import { expected, suspect } from './expect.js';

/** In front of the balancer, somebody who wants a login of his own. */
export const balancerRejectsEveryone = defineFault({
  id: 'balancer-rejects-everyone',
  title: 'the balancer demands a login that no client has',
  released: true,
  at: 'none',
  starting: ({ lab }) => putBeforeBalancer(lab, { kind: 'reject', status: 401 }),
  undo: ({ lab }, edge) => takeFromBalancer(lab, edge),
  async prove({ lab }, edge) {
    const past = (await send(`${lab.balancer.url}/`)).status;
    const through = edge === undefined ? past : (await send(`${edge.url}/`)).status;
    return { inForce: through === 401 && past === 200, seen: `GET / gets ${through} there, and ${past} past that proxy` };
  },
  expect: () => expected(null, 'balancer', 'infrastructure', suspect.balancer),
});
