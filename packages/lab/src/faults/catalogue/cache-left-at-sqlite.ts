import {
  allNodes,
  defineFault,
  deleteRedisKeys,
  expectedWarning,
  formatKeyList,
  type Lab,
  needs,
  redisPrefixes,
  sendUniqueChat,
  suspect,
  symptoms,
  withCacheInSqlite,
} from '../toolkit.js';

const cachePrefixOf = (lab: Lab): string => redisPrefixes(lab.spec).cachePrefix;

/** The response cache uses Redis. The cache of provider states is a separate setting, and still has its default. */
export const cacheLeftAtSqlite = defineFault({
  id: 'cache-left-at-sqlite',
  title: 'cache.type was left at sqlite, so the nodes share no provider state',
  similarToFault: 'default-response-prefix',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.providerStateInRedis, needs.workingProvider],
  nodesToRestart: allNodes,
  editNodeConfig: withCacheInSqlite,
  injectAfterNodesStart: ({ lab }) => deleteRedisKeys(lab, cachePrefixOf(lab)),
  async proveActive({ lab }) {
    const statuses: number[] = [];
    for (const node of lab.nodes) statuses.push((await sendUniqueChat(lab, node)).status);
    const found = await lab.redis.command('KEYS', `${cachePrefixOf(lab)}aisbf:provider_*`);
    const keys = Array.isArray(found) ? found.map(String) : [];
    return {
      isActive: statuses.includes(200) && keys.length === 0,
      observed: `after a chat on each node (${statuses.join(', ')}), Redis has ${formatKeyList(keys)} of provider state`,
    };
  },
  expectedDiagnosis: () =>
    expectedWarning({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.setting('cache.type')],
    }),
});
