import { defineFault, expectedFinding, needs, proveRedisRefusesWrites, suspect } from '../toolkit.js';

/** Nothing listens on port 1, so the replica's primary is gone, as after a failover. */
export const redisReadOnly = defineFault({
  id: 'redis-read-only',
  title: 'the shared Redis is a read-only replica',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.redis, needs.workingProvider],
  async injectAfterNodesStart({ lab }) {
    await lab.redis.command('REPLICAOF', '127.0.0.1', '1');
  },
  async revert({ lab }) {
    await lab.redis.command('REPLICAOF', 'NO', 'ONE');
  },
  proveActive: ({ lab }) => proveRedisRefusesWrites(lab, 'READONLY'),
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
