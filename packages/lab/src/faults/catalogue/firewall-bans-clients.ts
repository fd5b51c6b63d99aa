import { randomUUID } from 'node:crypto';
import { addProxiesEverywhere, defineFault, expectedFinding, needs, removeProxiesEverywhere, send, suspect } from '../toolkit.js';

/** The proxies identify a client by its User-Agent, and ban it for good. */
export const firewallBansClients = defineFault({
  id: 'firewall-bans-clients',
  title: 'a firewall in front of balancer and nodes bans a client after a number of requests',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.nodes(2)],
  randomParameters: { requests: { min: 60, max: 240, integer: true } },
  injectAndReturnState({ lab, parameter }) {
    // All proxies share these counters.
    const requestCountsByClient = new Map<string, number>();
    return addProxiesEverywhere(lab, { kind: 'ban', after: Math.round(parameter('requests')), sent: requestCountsByClient });
  },
  revert: ({ lab }, proxies) => removeProxiesEverywhere(lab, proxies),
  async proveActive({ lab, parameter }) {
    const headers = { 'user-agent': `lab-${randomUUID()}` };
    const [firstNode] = lab.nodes;
    const url = firstNode?.url ?? lab.balancer.url;
    const allowedRequests = Math.round(parameter('requests'));
    let served = 0;
    while (served <= allowedRequests) {
      const reply = await send(`${url}/`, { headers }).catch(() => undefined);
      // The proxies ban a client by dropping its connections.
      if (reply === undefined) break;
      served += 1;
    }
    // The node's own rate limit may have been reached by now.
    const isOtherClientServed = await send(`${url}/`).then(({ status }) => status === 200 || status === 429);
    return {
      isActive: served === allowedRequests && isOtherClientServed,
      observed: `one client gets ${served} responses to GET /, and another one ${isOtherClientServed ? 'is served after that' : 'is not served either'}`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'network', fixCategory: 'infrastructure', suspects: [suspect.wholeCluster] }),
});
