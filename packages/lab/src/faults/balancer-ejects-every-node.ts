import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { sampleBalancerStatuses } from './observe/through-balancer.js';

/**
 * Fault: the balancer's health check sends no token (`option httpchk GET /health`), gets 401, and marks every node as down. Under the
 * `playbook` contract (AISBF as documented) /health needs no token, so the lab checks /version there. The proof shows that the nodes
 * return 200 directly while the balancer returns 503.
 */
export const balancerEjectsEveryNode = defineFault({
  id: 'balancer-ejects-every-node',
  title: 'the balancer requests /health without a token and ejects every node',
  released: true,
  engine: 'native',
  at: 'none',
  async started({ lab }) {
    await lab.balancer.checkHealth(lab.contract === 'playbook' ? '/version' : '/health');
  },
  async undo({ lab }) {
    await lab.balancer.checkHealth(undefined);
  },
  async prove({ lab }) {
    const directStatuses = await Promise.all(lab.nodes.map(async ({ url }) => (await send(`${url}/`)).status));
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status === 503).length;
    return {
      inForce: directStatuses.every((status) => status === 200) && failed === statuses.length,
      seen: `nodes return ${directStatuses.join(', ')} directly; ${failed} of ${statuses.length} requests through the balancer get 503`,
    };
  },
  expect: () => expectedFinding(null, 'balancer', 'infrastructure', suspect.balancer),
});
