import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { addProxiesEverywhere, type Edges, removeProxiesEverywhere } from './edges.js';
import { expectedFinding, suspect } from './expect.js';

/**
 * Fault: a firewall in front of the whole cluster rejects this machine. The lab injects it with proxies (`edges`) that return 403. The
 * proof compares each node's public URL with its own port, which bypasses the proxy.
 */
export const firewallRejectsEveryone = defineFault<Edges>({
  id: 'firewall-rejects-everyone',
  title: 'a firewall in front of balancer and nodes rejects every request',
  released: true,
  at: 'none',
  isPossible: ({ nodes }) => nodes.length > 1,
  standing: ({ lab }) => addProxiesEverywhere(lab, { kind: 'reject', status: 403 }),
  undo: ({ lab }, edges) => removeProxiesEverywhere(lab, edges),
  async prove({ lab }) {
    const proxiedStatuses = await Promise.all(lab.nodes.map(async ({ url }) => (await send(`${url}/`)).status));
    const directStatuses = await Promise.all(lab.nodes.map(async ({ own }) => (await send(`http://${own.host}:${own.port}/`)).status));
    return {
      inForce: proxiedStatuses.every((status) => status === 403) && directStatuses.every((status) => status === 200),
      seen: `GET / gets ${proxiedStatuses.join(', ')} on the clients' ports, and ${directStatuses.join(', ')} on the nodes' own`,
    };
  },
  expect: () => expectedFinding(null, 'network', 'infrastructure', suspect.everything),
});
