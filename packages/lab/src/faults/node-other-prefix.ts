import {
  defineFault,
  deleteRedisKeys,
  expectedFinding,
  formatKeyList,
  keysWrittenBy,
  onlyTargetNode,
  suspect,
  symptoms,
  withResponsePrefix,
} from './toolkit.js';

const OTHER_PREFIX = 'aisbf:blue:response:';

export const nodeOtherPrefix = defineFault({
  id: 'node-other-prefix',
  title: "a node's response-cache prefix differs",
  worksOnRealNodes: true,
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => withResponsePrefix(config, OTHER_PREFIX),
  revert: ({ lab }) => deleteRedisKeys(lab, OTHER_PREFIX),
  async proveActive({ lab, target }) {
    const keys = await keysWrittenBy(lab, lab.node(target));
    return {
      isActive: keys.length > 0 && keys.every((key) => key.startsWith(OTHER_PREFIX)),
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
