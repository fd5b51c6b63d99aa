import {
  allNodes,
  defineFault,
  deleteRedisKeys,
  expectedWarning,
  formatKeyList,
  type Lab,
  sendUniqueChat,
  suspect,
  symptoms,
  withCacheInSqlite,
} from './toolkit.js';

const cachePrefixOf = (lab: Lab): string => lab.spec.environments.production.cachePrefix;

/** The response cache uses Redis. The cache of provider states is a separate setting, and still has its default. */
export const cacheLeftAtSqlite = defineFault({
  id: 'cache-left-at-sqlite',
  title: 'cache.type was left at sqlite, so the nodes share no provider state',
  similarToFault: 'default-response-prefix',
  worksOnRealNodes: true,
  targetKind: 'none',
  nodesToRestart: allNodes,
  editNodeConfig: withCacheInSqlite,
  injectAfterNodesStart: ({ lab }) => deleteRedisKeys(lab, cachePrefixOf(lab)),
  async proveActive({ lab }) {
    for (const node of lab.nodes) await sendUniqueChat(lab, node);
    const found = await lab.redis.command('KEYS', `${cachePrefixOf(lab)}aisbf:provider_*`);
    const keys = Array.isArray(found) ? found.map(String) : [];
    return { isActive: keys.length === 0, observed: `after a chat on each node, Redis has ${formatKeyList(keys)} of provider state` };
  },
  expectedDiagnosis: () =>
    expectedWarning({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.setting('cache.type')],
    }),
});
