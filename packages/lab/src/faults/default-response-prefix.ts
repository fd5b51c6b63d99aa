import {
  allNodes,
  defineFault,
  deleteRedisKeys,
  expectedFinding,
  formatKeyList,
  keysWrittenBy,
  suspect,
  symptoms,
  withResponsePrefix,
} from './toolkit.js';

/** AISBF uses this prefix if `response_cache.redis_key_prefix` is not set. */
const DEFAULT_PREFIX = 'aisbf:response:';

/** Every node has a prefix for the general cache, but the response cache's prefix, a separate setting, still has its default. */
export const defaultResponsePrefix = defineFault({
  id: 'default-response-prefix',
  title: "the response cache's prefix was left at its default",
  worksOnRealNodes: true,
  targetKind: 'none',
  nodesToRestart: allNodes,
  editNodeConfig: (config) => withResponsePrefix(config, DEFAULT_PREFIX),
  revert: ({ lab }) => deleteRedisKeys(lab, DEFAULT_PREFIX),
  async proveActive({ lab }) {
    const written: string[] = [];
    let isActive = true;
    for (const node of lab.nodes) {
      const keys = await keysWrittenBy(lab, node);
      written.push(`${node.spec.id} writes ${formatKeyList(keys)}`);
      isActive &&= keys.length > 0 && keys.every((key) => key.startsWith(DEFAULT_PREFIX));
    }
    return { isActive, observed: written.join('; ') };
  },
  expectedDiagnosis: () =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.setting('response_cache.redis_key_prefix')],
    }),
});
