import {
  acceptsConnections,
  allNodesIfAtLeast,
  defineFault,
  directEndpoint,
  expectedWarning,
  labContainers,
  sampleBalancerStatuses,
  suspect,
} from '../../toolkit.js';

export const balancerEjectedNode = defineFault({
  id: 'balancer-ejected-node',
  title: 'the balancer ejected a node that is healthy again',
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  possibleTargets: allNodesIfAtLeast(2),
  async injectAfterNodesStart({ lab, target }) {
    labContainers(lab).balancer.eject(true);
    const proxyToNode = lab.node(target).wires.balancer;
    await proxyToNode.refuse();
    // Some of these requests go to the node and fail, so the balancer ejects the node.
    await sampleBalancerStatuses(lab);
    await proxyToNode.revert();
  },
  async revert({ lab }) {
    labContainers(lab).balancer.eject(false);
  },
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const connectionsBefore = node.wires.balancer.connections;
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    const newConnections = node.wires.balancer.connections - connectionsBefore;
    const isListening = await acceptsConnections(directEndpoint(node));
    return {
      isActive: isListening && failed === 0 && newConnections === 0,
      observed: `${target} ${isListening ? 'listens' : 'does not listen'} and gets ${newConnections} of ${statuses.length} requests through the balancer; ${failed} fail`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedWarning({
      faultyLayer: 'balancer',
      fixCategory: 'infrastructure',
      suspects: [suspect.balancer, suspect.node(labSpec, target)],
    }),
});
