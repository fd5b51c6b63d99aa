import { acceptsConnections, defineFault, expectedFinding, needs, suspect } from '../toolkit.js';

export const redisDown = defineFault({
  id: 'redis-down',
  title: 'the shared Redis is down',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.redis],
  slowToDiagnose: true,
  injectAfterNodesStart: ({ lab }) => lab.redis.stop(),
  revert: ({ lab }) => lab.redis.start(),
  async proveActive({ lab }) {
    const isOpen = await acceptsConnections(lab.redis.endpoint);
    const runningNodes = lab.nodes.filter((node) => node.running()).length;
    return {
      isActive: !isOpen && runningNodes === lab.nodes.length,
      observed: `its port is ${isOpen ? 'open' : 'closed'}; ${runningNodes} nodes run`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
