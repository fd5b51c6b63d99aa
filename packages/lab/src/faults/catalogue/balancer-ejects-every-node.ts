import { defineFault, expectedFinding, needs, sampleBalancerStatuses, send, suspect } from '../toolkit.js';

/** The balancer's health check sends no token (`option httpchk GET /health`), gets 401, and marks every node as down. */
export const balancerEjectsEveryNode = defineFault({
  id: 'balancer-ejects-every-node',
  title: 'the balancer requests /health without a token and ejects every node',
  worksOnRealNodes: true,
  requiresLabEngine: 'native',
  targetKind: 'none',
  requires: [needs.authentication],
  async injectAfterNodesStart({ lab }) {
    // With `playbook`, fake nodes behave as AISBF is documented. /health then needs no token, but /version does.
    const pathThatNeedsToken = lab.contract === 'playbook' ? '/version' : '/health';
    await lab.balancer.checkHealth(pathThatNeedsToken);
  },
  async revert({ lab }) {
    // Without a path, the health checks stop.
    await lab.balancer.checkHealth(undefined);
  },
  async proveActive({ lab }) {
    const directStatuses = await Promise.all(lab.nodes.map(async ({ url }) => (await send(`${url}/`)).status));
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status === 503).length;
    return {
      isActive: directStatuses.every((status) => status === 200) && failed === statuses.length,
      observed: `nodes return ${directStatuses.join(', ')} directly; ${failed} of ${statuses.length} requests through the balancer get 503`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
