import { addProxiesEverywhere, defineFault, expectedFinding, needs, nodeUrls, removeProxiesEverywhere, send, suspect } from '../toolkit.js';

export const firewallRejectsEveryone = defineFault({
  id: 'firewall-rejects-everyone',
  title: 'a firewall in front of balancer and nodes rejects every request',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.nodes(2)],
  injectAndReturnState: ({ lab }) => addProxiesEverywhere(lab, { kind: 'reject', status: 403 }),
  revert: ({ lab }, proxies) => removeProxiesEverywhere(lab, proxies),
  async proveActive({ lab }) {
    const proxiedStatuses = await Promise.all(lab.nodes.map(async ({ url }) => (await send(`${url}/`)).status));
    const directStatuses = await Promise.all(lab.nodes.map(async (node) => (await send(`${nodeUrls(node).directUrl}/`)).status));
    return {
      isActive: proxiedStatuses.every((status) => status === 403) && directStatuses.every((status) => status === 200),
      observed: `GET / gets ${proxiedStatuses.join(', ')} on the clients' ports, and ${directStatuses.join(', ')} on the nodes' own`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'network', fixCategory: 'infrastructure', suspects: [suspect.wholeCluster] }),
});
