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

const BLUE_PREFIX = 'aisbf:blue:response:';
const GREEN_PREFIX = 'aisbf:green:response:';

function otherPrefix(lab: Lab, node: string): string {
  const { prefixGroup } = lab.node(node).spec;
  if (prefixGroup !== undefined) return `aisbf:other-${prefixGroup}:response:`;
  return redisPrefixes(lab.spec, node).responsePrefix === BLUE_PREFIX ? GREEN_PREFIX : BLUE_PREFIX;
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
