import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { addBalancerProxy, removeBalancerProxy } from './edges.js';
import { expectedFinding, suspect } from './expect.js';

/**
 * Fault: the balancer requires a login of its own, which no client has. The lab puts a proxy (`edge`) in front of its balancer that
 * returns 401 to every request. The proof requests `GET /` with and without that proxy.
 */
export const balancerRejectsEveryone = defineFault({
  id: 'balancer-rejects-everyone',
  title: 'the balancer demands a login that no client has',
  released: true,
  at: 'none',
  starting: ({ lab }) => addBalancerProxy(lab, { kind: 'reject', status: 401 }),
  undo: ({ lab }, edge) => removeBalancerProxy(lab, edge),
  async prove({ lab }, edge) {
    const statusWithoutProxy = (await send(`${lab.balancer.url}/`)).status;
    const statusWithProxy = edge === undefined ? statusWithoutProxy : (await send(`${edge.url}/`)).status;
    return {
      inForce: statusWithProxy === 401 && statusWithoutProxy === 200,
      seen: `GET / gets ${statusWithProxy} at the entry, and ${statusWithoutProxy} without that proxy`,
    };
  },
  expect: () => expectedFinding(null, 'balancer', 'infrastructure', suspect.balancer),
});
