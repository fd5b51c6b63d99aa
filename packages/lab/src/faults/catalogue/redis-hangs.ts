import { acceptsConnections, defineFault, expectedFinding, needs, sendsAnyData, suspect } from '../toolkit.js';

const TIMEOUT_MS = 1000;

export const redisHangs = defineFault({
  id: 'redis-hangs',
  title: 'the shared Redis accepts connections and never responds',
  worksOnRealNodes: true,
  slowToDiagnose: true,
  targetKind: 'none',
  requires: [needs.redis],
  injectAfterNodesStart: async ({ lab }) => lab.redis.freeze(),
  revert: async ({ lab }) => lab.redis.thaw(),
  async proveActive({ lab }) {
    const isOpen = await acceptsConnections(lab.redis.endpoint);
    const responds = await sendsAnyData(lab.redis.endpoint, TIMEOUT_MS, 'PING\r\n');
    return {
      isActive: isOpen && !responds,
      observed: `its port is ${isOpen ? 'open' : 'closed'}, and PING gets ${responds ? 'a response' : 'nothing'}`,
    };
  },
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
