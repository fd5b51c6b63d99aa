import { acceptsConnections, defineFault, expectedFinding, send, suspect } from '../toolkit.js';

/** No node is reachable from the checker's machine, although all run and the balancer reaches them. */
export const nothingAnswers = defineFault({
  id: 'nothing-answers',
  title: 'no node can be reached from here',
  worksOnRealNodes: true,
  targetKind: 'none',
  async injectAfterNodesStart({ lab }) {
    await Promise.all(lab.nodes.map((node) => node.wires.client.refuse()));
  },
  async revert({ lab }) {
    await Promise.all(lab.nodes.map((node) => node.wires.client.revert()));
  },
  async proveActive({ lab }) {
    const clientProxies = lab.nodes.map((node) => node.wires.client);
    const isPortOpen = await Promise.all(clientProxies.map(({ port }) => acceptsConnections({ host: '127.0.0.1', port })));
    const balancerStatus = (await send(`${lab.balancer.url}/`)).status;
    const openPorts = isPortOpen.filter(Boolean).length;
    return {
      isActive: openPorts === 0 && balancerStatus === 200,
      observed: `${openPorts} of ${isPortOpen.length} links are open; the balancer returns ${balancerStatus}`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'network', fixCategory: 'infrastructure', suspects: [suspect.wholeCluster] }),
});
