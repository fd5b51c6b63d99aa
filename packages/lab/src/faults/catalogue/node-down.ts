import { acceptsConnections, defineFault, directEndpoint, expectedFinding, suspect, symptoms } from '../toolkit.js';

export const nodeDown = defineFault({
  id: 'node-down',
  title: 'a node does not run',
  worksOnRealNodes: true,
  targetKind: 'node',
  async injectAfterNodesStart({ lab, target }) {
    const node = lab.node(target);
    await node.kill();
    // The proxies would otherwise still accept connections on behalf of the dead node.
    await Promise.all([node.wires.client.refuse(), node.wires.balancer.refuse()]);
  },
  async revert({ lab, target }) {
    const node = lab.node(target);
    await Promise.all([node.wires.client.revert(), node.wires.balancer.revert()]);
    if (!node.running()) await node.start();
  },
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const isPortOpen = await Promise.all(
      [directEndpoint(node), { host: '127.0.0.1', port: node.wires.client.port }].map(acceptsConnections),
    );
    const isAnyPortOpen = isPortOpen.includes(true);
    return {
      isActive: !node.running() && !isAnyPortOpen,
      observed: `its process ${node.running() ? 'runs' : 'has ended'}, its ports are ${isAnyPortOpen ? 'open' : 'closed'}`,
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
