import { defineFault, expectedFinding, needs, onlyTargetNode, redisPrefixes, sendUniqueChat, suspect, symptoms } from '../toolkit.js';

const OTHER_DB = 1;

export const nodeOtherRedisDb = defineFault({
  id: 'node-other-redis-db',
  title: "a node's caches are in another database of the shared Redis",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.responsesInRedis],
  nodesToRestart: onlyTargetNode,
  editNodeConfig(config) {
    const { cache, response_cache } = config.aisbf;
    const cacheSettings = { cache: { ...cache, redis_db: OTHER_DB }, response_cache: { ...response_cache, redis_db: OTHER_DB } };
    return { ...config, aisbf: { ...config.aisbf, ...cacheSettings } };
  },
  async revert({ lab }) {
    await lab.redis.commandIn(OTHER_DB, 'FLUSHDB');
  },
  async proveActive({ lab, target }) {
    await sendUniqueChat(lab, lab.node(target));
    const found = await lab.redis.commandIn(OTHER_DB, 'KEYS', `${redisPrefixes(lab.spec, target).responsePrefix}*`);
    const keyCount = Array.isArray(found) ? found.length : 0;
    return { isActive: keyCount > 0, observed: `after a chat through ${target} database ${OTHER_DB} holds ${keyCount} responses` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
