import {
  acceptsConnections,
  clearProviderCooldown,
  defineFault,
  differsFromSomeNode,
  expectedFinding,
  type Lab,
  type LabNode,
  needs,
  providerEndpoint,
  providerOf,
  splitNodeProviderTarget,
  suspect,
  symptoms,
} from '../toolkit.js';

function proxyToProvider(lab: Lab, node: LabNode, provider: string) {
  return node.egress.wire(providerOf(lab.spec, provider).host);
}

export const nodeCannotReachProvider = defineFault({
  id: 'node-cannot-reach-provider',
  title: 'one node cannot reach one provider',
  worksOnRealNodes: true,
  targetKind: 'node/provider',
  requires: [needs.workingTargetProvider],
  async injectAfterNodesStart({ lab, target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    await proxyToProvider(lab, lab.node(node), provider).refuse();
  },
  async revert({ lab, target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    await proxyToProvider(lab, lab.node(node), provider).revert();
    await clearProviderCooldown(lab, provider);
    // The restart clears the failures that the node has counted against the provider.
    await lab.node(node).restart();
  },
  async proveActive({ lab, target }) {
    const { node, provider } = splitNodeProviderTarget(target);
    const proxyPorts = lab.nodes.map((labNode) => proxyToProvider(lab, labNode, provider).port);
    const isProxyOpen = await Promise.all(proxyPorts.map((port) => acceptsConnections({ host: '127.0.0.1', port })));
    const cutOffNodes = lab.nodes.filter((_, index) => isProxyOpen[index] === false).map((labNode) => labNode.spec.id);
    const isProviderUp = await acceptsConnections(providerEndpoint(lab, provider));
    return {
      isActive: isProviderUp && differsFromSomeNode(node, cutOffNodes, lab),
      observed: `${provider} is ${isProviderUp ? 'up' : 'down'}; the link to it is closed for ${cutOffNodes.length === 0 ? 'no node' : cutOffNodes.join(', ')}`,
    };
  },
  expectedDiagnosis(labSpec, target) {
    const { node, provider } = splitNodeProviderTarget(target);
    return expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, node), suspect.provider(provider)],
    });
  },
});
