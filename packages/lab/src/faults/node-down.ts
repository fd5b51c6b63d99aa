import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { listens } from './observe/tcp.js';

/**
 * Fault: a node is down. The lab kills its process and closes the TCP proxies (`wires`) through which clients and the balancer reach it.
 * The proof shows that the process has ended and that its ports refuse connections.
 */
export const nodeDown = defineFault({
  id: 'node-down',
  title: 'a node does not run',
  released: true,
  at: 'node',
  async started({ lab, place: target }) {
    const node = lab.node(target);
    await node.kill();
    // The proxies would otherwise still accept connections on behalf of the dead node.
    await Promise.all([node.wires.client.refuse(), node.wires.balancer.refuse()]);
  },
  async undo({ lab, place: target }) {
    const node = lab.node(target);
    await Promise.all([node.wires.client.revert(), node.wires.balancer.revert()]);
    if (!node.running()) await node.start();
  },
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    const isPortOpen = await Promise.all([node.own, { host: '127.0.0.1', port: node.wires.client.port }].map(listens));
    const inForce = !node.running() && !isPortOpen.includes(true);
    return {
      inForce,
      seen: `its process ${node.running() ? 'runs' : 'has ended'}, its ports are ${isPortOpen.includes(true) ? 'open' : 'closed'}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
