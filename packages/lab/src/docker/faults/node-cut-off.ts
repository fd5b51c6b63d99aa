import {
  acceptsConnections,
  defineFault,
  directEndpoint,
  expectedFinding,
  inspectNodeContainer,
  nodeContainerControls,
  suspect,
  symptoms,
} from '../../faults/toolkit.js';

/** Fault: a node's container still runs but has lost its networks. Connections hang in both directions and are not reset. */
export const nodeCutOff = defineFault({
  id: 'node-cut-off',
  title: "a node's container was taken off its networks",
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  async injectAfterNodesStart({ lab, target }) {
    const { network: privateNetwork, front: balancerNetwork, container } = nodeContainerControls(lab, target);
    for (const labNetwork of [privateNetwork, balancerNetwork]) if (labNetwork !== undefined) await container().leave(labNetwork);
  },
  async revert({ lab, target }) {
    const { network: privateNetwork, front: balancerNetwork, container, follow: updateProxyAddresses } = nodeContainerControls(lab, target);
    for (const labNetwork of [privateNetwork, balancerNetwork]) if (labNetwork !== undefined) await container().join(labNetwork);
    // Rejoining has changed the container's addresses and its published port, and the lab's TCP proxies must use the new ones.
    updateProxyAddresses();
  },
  async proveActive({ lab, target }) {
    const { Running, networks } = await inspectNodeContainer(lab, target);
    const isOpen = await acceptsConnections(directEndpoint(lab.node(target)));
    return {
      isActive: Running && networks.length === 0 && !isOpen,
      observed: `its container ${Running ? 'runs' : 'does not run'} in ${networks.length} networks; its port is ${isOpen ? 'open' : 'out of reach'}`,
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
