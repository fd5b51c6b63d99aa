import { providerOf } from '../spec/spec.js';
import { defineFault, splitNodeProviderTarget } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { differsFromSomeNode } from './observe/differs-from-some-node.js';
import { listens } from './observe/tcp.js';
import { clearProviderCooldown } from './provider-fault.js';

/**
 * Fault: one node cannot connect to a healthy provider that the other nodes reach. The lab closes that node's outbound link (`wire`) to
 * the provider. The proof connects to every node's link and to the provider itself.
 */
export const nodeCannotReachProvider = defineFault({
  id: 'node-cannot-reach-provider',
  title: 'one node cannot reach one provider',
  released: true,
  at: 'node/provider',
  async started({ lab, place: target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    await lab.node(node).egress.wire(providerOf(lab.spec, provider).host).refuse();
  },
  async undo({ lab, place: target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    await lab.node(node).egress.wire(providerOf(lab.spec, provider).host).revert();
    await clearProviderCooldown(lab, provider);
    // The restart clears the failures that the node has counted against the provider.
    await lab.node(node).restart();
  },
  async prove({ lab, place: target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    const { host } = providerOf(lab.spec, provider);
    const isLinkOpen = await Promise.all(lab.nodes.map((labNode) => listens({ host: '127.0.0.1', port: labNode.egress.wire(host).port })));
    const cutOffNodes = lab.nodes.filter((_, index) => isLinkOpen[index] === false).map(({ spec }) => spec.id);
    const isProviderUp = await listens(lab.upstreams.endpoint(provider));
    return {
      inForce: isProviderUp && differsFromSomeNode(node, cutOffNodes, lab),
      seen: `${provider} is ${isProviderUp ? 'up' : 'down'}; the link to it is closed for ${cutOffNodes.length === 0 ? 'no node' : cutOffNodes.join(', ')}`,
    };
  },
  expect(spec, target) {
    const { node, provider } = splitNodeProviderTarget(target);
    return expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, node), suspect.provider(provider));
  },
});
