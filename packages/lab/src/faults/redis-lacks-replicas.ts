import { defineFault, expectedFinding, proveRedisRefusesWrites, suspect } from './toolkit.js';

/**
 * Fault: the shared Redis accepts writes only while it has replicas, and has lost them. The lab, whose Redis has none, sets
 * `min-replicas-to-write`. The proof shows that a chat causes NOREPLICAS errors in Redis.
 */
export const redisLacksReplicas = defineFault({
  id: 'redis-lacks-replicas',
  title: 'the shared Redis has too few replicas and refuses writes',
  similarToFault: 'redis-read-only',
  worksOnRealNodes: true,
  targetKind: 'none',
  async injectAfterNodesStart({ lab }) {
    await lab.redis.command('CONFIG', 'SET', 'min-replicas-to-write', '1');
  },
  async revert({ lab }) {
    await lab.redis.command('CONFIG', 'SET', 'min-replicas-to-write', '0');
  },
  proveActive: ({ lab }) => proveRedisRefusesWrites(lab, 'NOREPLICAS'),
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
