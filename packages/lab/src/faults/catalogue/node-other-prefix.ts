import {
  defineFault,
  deleteRedisKeys,
  expectedFinding,
  formatKeyList,
  hasResponsePrefix,
  keysWrittenBy,
  type Lab,
  needs,
  onlyTargetNode,
  redisPrefixes,
  suspect,
  symptoms,
  withResponsePrefix,
} from '../toolkit.js';

const USUAL_START = 'aisbf:';

function startOfPrefix(lab: Lab, node: string): string {
  const { isBelowCachePrefix } = lab.node(node).spec;
  const { cachePrefix } = redisPrefixes(lab.spec, node);
  if (isBelowCachePrefix) return cachePrefix;
  // The usual start is also the default cache prefix of AISBF.
  return isBelowCachePrefix === false && USUAL_START.startsWith(cachePrefix) ? 'other:' : USUAL_START;
}

function otherPrefix(lab: Lab, node: string): string {
  const { prefixGroup } = lab.node(node).spec;
  const named = (name: string): string => `${startOfPrefix(lab, node)}${name}:response:`;
  if (prefixGroup !== undefined) return named(`other-${prefixGroup}`);
  return named(redisPrefixes(lab.spec, node).responsePrefix === named('blue') ? 'green' : 'blue');
}

export const nodeOtherPrefix = defineFault({
  id: 'node-other-prefix',
  title: "a node's response-cache prefix differs",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.responsesInRedis],
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config, { lab, target }) => withResponsePrefix(config, otherPrefix(lab, target)),
  revert: ({ lab, target }) => deleteRedisKeys(lab, otherPrefix(lab, target)),
  async proveActive({ lab, target }) {
    const keys = await keysWrittenBy(lab, lab.node(target));
    return {
      isActive: keys.length > 0 && keys.every((key) => hasResponsePrefix(key, otherPrefix(lab, target))),
      observed: `${target} writes ${formatKeyList(keys)}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.staleCache,
      faultyLayer: 'cache',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
