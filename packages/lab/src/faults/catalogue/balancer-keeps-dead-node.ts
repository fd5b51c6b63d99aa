import {
  acceptsConnections,
  defineFault,
  expectedFinding,
  holdPort,
  type PortHold,
  sampleBalancerStatuses,
  suspect,
  symptoms,
} from '../toolkit.js';

const EDIT_KEY = 'balancer-keeps-dead-node';

/** The balancer still sends requests to a retired node, which the cluster file does not list. */
export const balancerKeepsDeadNode = defineFault<PortHold>({
  id: 'balancer-keeps-dead-node',
  title: 'the balancer sends requests to an upstream that is down',
  worksOnRealNodes: true,
  targetKind: 'none',
  async injectBeforeNodesStart({ lab }) {
    const closedPort = await holdPort();
    lab.balancer.upstreams.put(EDIT_KEY, (upstreams) => [
      ...upstreams,
      { name: 'retired', endpoint: { host: '127.0.0.1', port: closedPort.port } },
    ]);
    return closedPort;
  },
  async revert({ lab }, closedPort) {
    lab.balancer.upstreams.drop(EDIT_KEY);
    closedPort?.release();
  },
  async proveActive({ lab }, closedPort) {
    if (closedPort === undefined) return { isActive: false, observed: 'no such upstream was added' };
    const isOpen = await acceptsConnections({ host: '127.0.0.1', port: closedPort.port });
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    return {
      isActive: !isOpen && failed > 0,
      observed: `port ${closedPort.port} is ${isOpen ? 'open' : 'closed'}; ${failed} of ${statuses.length} requests through the balancer fail`,
    };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'balancer',
      fixCategory: 'infrastructure',
      suspects: [suspect.balancer],
    }),
});
