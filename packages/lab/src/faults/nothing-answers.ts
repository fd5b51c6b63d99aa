import { send } from '../send.js';
import { defineBuiltInFault } from './built-in-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { acceptsConnections } from './observe/tcp.js';

/**
 * Fault: no node is reachable from the checker's machine, although all run and the balancer reaches them. The lab closes the TCP proxies
 * (`wires`) through which clients reach the nodes. The proof shows that those ports are closed and that the balancer still serves.
 */
export const nothingAnswers = defineBuiltInFault({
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
    const isLinkOpen = await Promise.all(lab.nodes.map(({ wires }) => acceptsConnections({ host: '127.0.0.1', port: wires.client.port })));
    const balancerStatus = (await send(`${lab.balancer.url}/`)).status;
    const openLinks = isLinkOpen.filter(Boolean).length;
    return {
      isActive: openLinks === 0 && balancerStatus === 200,
      observed: `${openLinks} of ${isLinkOpen.length} links are open; the balancer returns ${balancerStatus}`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'network', fixCategory: 'infrastructure', suspects: [suspect.wholeCluster] }),
});
