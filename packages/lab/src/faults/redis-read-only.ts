import { defineFault, expectedFinding, proveRedisRefusesWrites, suspect } from './toolkit.js';

/**
 * Fault: after a failover the shared Redis is a read-only replica whose primary is gone. The lab makes it a replica of port 1, where
 * nothing listens. The proof shows that a chat causes READONLY errors in Redis.
 */
export const redisReadOnly = defineFault({
  id: 'redis-read-only',
  title: 'the shared Redis is a read-only replica',
  worksOnRealNodes: true,
  targetKind: 'none',
  async injectAfterNodesStart({ lab }) {
    await lab.redis.command('REPLICAOF', '127.0.0.1', '1');
  },
  async revert({ lab }) {
    await lab.redis.command('REPLICAOF', 'NO', 'ONE');
  },
  proveActive: ({ lab }) => proveRedisRefusesWrites(lab, 'READONLY'),
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
