import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { listens } from './observe/tcp.js';

/**
 * Fault: no node is reachable from the checker's machine, although all run and the balancer reaches them. The lab closes the TCP proxies
 * (`wires`) through which clients reach the nodes. The proof shows that those ports are closed and that the balancer still serves.
 */
export const nothingAnswers = defineFault({
  id: 'nothing-answers',
  title: 'no node can be reached from here',
  released: true,
  at: 'none',
  async started({ lab }) {
    await Promise.all(lab.nodes.map((node) => node.wires.client.refuse()));
  },
  async undo({ lab }) {
    await Promise.all(lab.nodes.map((node) => node.wires.client.revert()));
  },
  async prove({ lab }) {
    const isLinkOpen = await Promise.all(lab.nodes.map(({ wires }) => listens({ host: '127.0.0.1', port: wires.client.port })));
    const balancerStatus = (await send(`${lab.balancer.url}/`)).status;
    const openLinks = isLinkOpen.filter(Boolean).length;
    return {
      inForce: openLinks === 0 && balancerStatus === 200,
      seen: `${openLinks} of ${isLinkOpen.length} links are open; the balancer returns ${balancerStatus}`,
    };
  },
  expect: () => expectedFinding(null, 'network', 'infrastructure', suspect.everything),
});
