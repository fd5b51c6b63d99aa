import {
  acceptsConnections,
  allNodesIfAtLeast,
  defineFault,
  directEndpoint,
  expectedWarning,
  nodeOf,
  sampleBalancerStatuses,
  suspect,
} from '../toolkit.js';

const editKeyFor = (target: string): string => `balancer-misses-node:${target}`;

export const balancerMissesNode = defineFault({
  id: 'balancer-misses-node',
  title: 'a healthy node gets no traffic',
  worksOnRealNodes: true,
  targetKind: 'node',
  possibleTargets: allNodesIfAtLeast(2),
  async injectBeforeNodesStart({ lab, target }) {
    const { name } = nodeOf(lab.spec, target);
    lab.balancer.upstreams.put(editKeyFor(target), (upstreams) => upstreams.filter((upstream) => upstream.name !== name));
  },
  async revert({ lab, target }) {
    lab.balancer.upstreams.drop(editKeyFor(target));
  },
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const proxyFromBalancer = node.wires.balancer;
    // If the balancer still used this node, some requests would fail while the proxy is closed.
    await proxyFromBalancer.refuse();
    const statuses = await sampleBalancerStatuses(lab);
    await proxyFromBalancer.revert();
    const failed = statuses.filter((status) => status >= 500).length;
    const isListening = await acceptsConnections(directEndpoint(node));
    return {
      isActive: isListening && failed === 0,
      observed: `${target} ${isListening ? 'listens' : 'does not listen'}; with its link cut ${failed} of ${statuses.length} requests through the balancer fail`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedWarning({
      faultyLayer: 'balancer',
      fixCategory: 'infrastructure',
      suspects: [suspect.balancer, suspect.node(labSpec, target)],
    }),
});
