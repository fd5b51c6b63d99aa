import {
  acceptsConnections,
  allNodesIfAtLeast,
  defineFault,
  directEndpoint,
  expectedWarning,
  labContainers,
  sampleBalancerStatuses,
  suspect,
} from '../../faults/toolkit.js';

/**
 * Fault: the balancer ejected a node after one failure and never took it back. The lab causes that failure by briefly closing the TCP proxy
 * from the balancer to the node (`wires.balancer`). `proveActive` shows that the node is up but gets no connection from the balancer.
 */
export const balancerEjectedNode = defineFault({
  id: 'balancer-ejected-node',
  title: 'the balancer ejected a node that is healthy again',
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  possibleTargets: allNodesIfAtLeast(2),
  async injectAfterNodesStart({ lab, target }) {
    // From now on, the balancer ejects a node that fails.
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
