import { defineFault, expectedFinding, needs, proveRedisRefusesWrites, suspect } from '../toolkit.js';

/** The shared Redis is over its memory limit and evicts nothing, so it serves reads and refuses writes. */
export const redisFull = defineFault({
  id: 'redis-full',
  title: 'the shared Redis is full and refuses writes',
  worksOnRealNodes: true,
  targetKind: 'none',
  // Without a response cache, a chat writes nothing that needs memory.
  requires: [needs.responsesInRedis],
  randomParameters: { timesOverLimit: { min: 1.5, max: 12 } },
  async injectAfterNodesStart({ lab, parameter }) {
    const memoryInfo = String(await lab.redis.command('INFO', 'memory'));
    const usedBytes = Number(/^used_memory:(\d+)/m.exec(memoryInfo)?.[1]);
    await lab.redis.command('CONFIG', 'SET', 'maxmemory-policy', 'noeviction');
    await lab.redis.command('CONFIG', 'SET', 'maxmemory', String(Math.round(usedBytes / parameter('timesOverLimit'))));
  },
  async revert({ lab }) {
    await lab.redis.command('CONFIG', 'SET', 'maxmemory', '0');
  },
  proveActive: ({ lab }) => proveRedisRefusesWrites(lab, 'OOM'),
  expectedDiagnosis: () => expectedFinding({ faultyLayer: 'cache', fixCategory: 'infrastructure', suspects: [suspect.store('redis')] }),
});
