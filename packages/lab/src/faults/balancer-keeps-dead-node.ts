import { holdPort, type PortHold } from 'fake-aisbf/net';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { listens } from './observe/tcp.js';
import { sampleBalancerStatuses } from './observe/through-balancer.js';

const KEY = 'balancer-keeps-dead-node';

/**
 * Fault: the balancer still sends requests to a retired node, which the cluster file does not list. The lab adds an upstream on a port
 * that it reserves and keeps closed. The proof shows that the port is closed and that some requests through the balancer fail.
 */
export const balancerKeepsDeadNode = defineFault<PortHold>({
  id: 'balancer-keeps-dead-node',
  title: 'the balancer sends requests to an upstream that is down',
  released: true,
  at: 'none',
  async starting({ lab }) {
    const closedPort = await holdPort();
    lab.balancer.upstreams.put(KEY, (upstreams) => [
      ...upstreams,
      { name: 'retired', endpoint: { host: '127.0.0.1', port: closedPort.port } },
    ]);
    return closedPort;
  },
  async undo({ lab }, closedPort) {
    lab.balancer.upstreams.drop(KEY);
    closedPort?.release();
  },
  async prove({ lab }, closedPort) {
    if (closedPort === undefined) return { inForce: false, seen: 'no such upstream was added' };
    const isOpen = await listens({ host: '127.0.0.1', port: closedPort.port });
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    return {
      inForce: !isOpen && failed > 0,
      seen: `port ${closedPort.port} is ${isOpen ? 'open' : 'closed'}; ${failed} of ${statuses.length} requests through the balancer fail`,
    };
  },
  expect: () => expectedFinding(symptoms.everyOtherRequestFails, 'balancer', 'infrastructure', suspect.balancer),
});
