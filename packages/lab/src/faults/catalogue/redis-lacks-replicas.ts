import { defineFault, expectedFinding, needs, proveRedisRefusesWrites, suspect } from '../toolkit.js';

export const redisLacksReplicas = defineFault({
  id: 'redis-lacks-replicas',
  title: 'the shared Redis has too few replicas and refuses writes',
  similarToFault: 'redis-read-only',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.redis, needs.workingProvider],
  async injectAfterNodesStart({ lab }) {
    await lab.redis.command('CONFIG', 'SET', 'min-replicas-to-write', '1');
  },
  async revert({ lab }) {
    await lab.redis.command('CONFIG', 'SET', 'min-replicas-to-write', '0');
  },
  proveActive: ({ lab }) => proveRedisRefusesWrites(lab, 'NOREPLICAS'),
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
