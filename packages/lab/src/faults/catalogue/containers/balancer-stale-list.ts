import {
  acceptsConnections,
  defineFault,
  directEndpoint,
  expectedFinding,
  labContainers,
  nodeOf,
  sampleBalancerStatuses,
  suspect,
  symptoms,
} from '../../toolkit.js';

const editKeyFor = (target: string): string => `balancer-stale-list:${target}`;

export const balancerStaleList = defineFault({
  id: 'balancer-stale-list',
  title: "the balancer was reloaded with a node's old address",
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  async injectAfterNodesStart({ lab, target }) {
    const { name } = nodeOf(lab.spec, target);
    // Port 1 in the balancer's own container is closed, so requests fail at once.
    lab.balancer.upstreams.put(editKeyFor(target), (upstreams) =>
      upstreams.map((upstream) => (upstream.name === name ? { name, endpoint: { host: '127.0.0.1', port: 1 } } : upstream)),
    );
  },
  async revert({ lab, target }) {
    lab.balancer.upstreams.drop(editKeyFor(target));
  },
  async proveActive({ lab, target }) {
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    const isListening = await acceptsConnections(directEndpoint(lab.node(target)));
    const { output } = await labContainers(lab).balancer.container.exec(['sh', '-c', 'cat /etc/aisbf-balancer/*']);
    // The balancer is nginx or HAProxy, so there is one pattern for each configuration format.
    const hasOldAddress = output.includes('server 127.0.0.1:1 ') || / 127\.0\.0\.1:1$/m.test(output);
    return {
      isActive: isListening && hasOldAddress && failed > 0,
      observed: `${target} ${isListening ? 'listens' : 'does not listen'}; the balancer's list ${hasOldAddress ? 'has an old address' : 'is right'}, ${failed} of ${statuses.length} requests fail`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.everyOtherRequestFails,
      faultyLayer: 'balancer',
      fixCategory: 'infrastructure',
      suspects: [suspect.balancer, suspect.node(labSpec, target)],
    }),
});
