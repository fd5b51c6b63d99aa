import {
  allNodes,
  defineFault,
  deleteRedisKeys,
  expectedFinding,
  formatKeyList,
  hasResponsePrefix,
  keysWrittenBy,
  need,
  needs,
  redisPrefixes,
  suspect,
  symptoms,
  withResponsePrefix,
} from '../toolkit.js';

/** AISBF uses this prefix if `response_cache.redis_key_prefix` is not set. */
const DEFAULT_PREFIX = 'aisbf:response:';

const ownPrefix = need((labSpec) => labSpec.nodes.some(({ id }) => redisPrefixes(labSpec, id).responsePrefix !== DEFAULT_PREFIX), {
  why: `the nodes use the prefix ${DEFAULT_PREFIX} already`,
  advice: 'run the lab without this fault',
});

/** Every node has a prefix for the general cache, but the response cache's prefix, a separate setting, still has its default. */
export const defaultResponsePrefix = defineFault({
  id: 'default-response-prefix',
  title: "the response cache's prefix was left at its default",
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.responsesInRedis, ownPrefix],
  nodesToRestart: allNodes,
  editNodeConfig: (config) => withResponsePrefix(config, DEFAULT_PREFIX),
  revert: ({ lab }) => deleteRedisKeys(lab, DEFAULT_PREFIX),
  async proveActive({ lab }) {
    const written: string[] = [];
    let isActive = true;
    for (const node of lab.nodes) {
      const keys = await keysWrittenBy(lab, node);
      written.push(`${node.spec.id} writes ${formatKeyList(keys)}`);
      isActive &&= keys.length > 0 && keys.every((key) => hasResponsePrefix(key, DEFAULT_PREFIX));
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
