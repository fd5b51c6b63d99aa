import { randomUUID } from 'node:crypto';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { addProxiesEverywhere, type Edges, removeProxiesEverywhere } from './edges.js';
import { expectedFinding, suspect } from './expect.js';

/**
 * Fault: a firewall in front of the whole cluster bans a client permanently after a number of requests. The lab injects it with proxies
 * (`edges`) that share one counter per client. The proof uses up the allowance under a new User-Agent, then shows that another client is
 * still served.
 */
export const firewallBansClients = defineFault<Edges>({
  id: 'firewall-bans-clients',
  title: 'a firewall in front of balancer and nodes bans a client after a number of requests',
  released: true,
  at: 'none',
  isPossible: ({ nodes }) => nodes.length > 1,
  ranges: { requests: [60, 240] },
  standing: ({ lab, drawn }) => addProxiesEverywhere(lab, { kind: 'ban', after: Math.round(drawn('requests')), sent: new Map() }),
  undo: ({ lab }, edges) => removeProxiesEverywhere(lab, edges),
  async prove({ lab, drawn }) {
    const headers = { 'user-agent': `lab-${randomUUID()}` };
    const [first] = lab.nodes;
    const url = first?.url ?? lab.balancer.url;
    const allowedRequests = Math.round(drawn('requests'));
    let served = 0;
    while (served <= allowedRequests) {
      const reply = await send(`${url}/`, { headers }).catch(() => undefined);
      if (reply === undefined) break;
      served += 1;
    }
    const isOtherClientServed = await send(`${url}/`).then(({ status }) => status === 200);
    return {
      inForce: served === allowedRequests && isOtherClientServed,
      seen: `one client gets ${served} responses to GET /, and another one ${isOtherClientServed ? 'is served after that' : 'is not served either'}`,
    };
  },
  expect: () => expectedFinding(null, 'network', 'infrastructure', suspect.everything),
});
