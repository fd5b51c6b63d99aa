import {
  acceptsConnections,
  allNodesIfAtLeast,
  defineFault,
  directEndpoint,
  expectedFinding,
  labContainers,
  sampleBalancerStatuses,
  suspect,
  symptoms,
} from '../../toolkit.js';

export const balancerHidesDeadNode = defineFault({
  id: 'balancer-hides-dead-node',
  title: 'a node is down, and the balancer hides it by retrying the next one',
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  possibleTargets: allNodesIfAtLeast(2),
  async injectAfterNodesStart({ lab, target }) {
    labContainers(lab).balancer.retry(true);
    const node = lab.node(target);
    await node.kill();
    // The node's proxies must refuse connections too, as a dead node would.
    await Promise.all([node.wires.client.refuse(), node.wires.balancer.refuse()]);
  },
  async revert({ lab, target }) {
    const node = lab.node(target);
    await Promise.all([node.wires.client.revert(), node.wires.balancer.revert()]);
    if (!node.running()) await node.start();
    labContainers(lab).balancer.retry(false);
  },
  async proveActive({ lab, target }) {
    const isOpen = await acceptsConnections(directEndpoint(lab.node(target)));
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    return {
      isActive: !isOpen && failed === 0,
      observed: `the port of ${target} is ${isOpen ? 'open' : 'closed'}; ${failed} of ${statuses.length} requests through the balancer fail`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
