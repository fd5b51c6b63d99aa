import {
  defineFault,
  expectedFinding,
  onlyTargetNode,
  readNodeFile,
  sendUniqueChat,
  summarizeReply,
  suspect,
  symptoms,
  withoutKey,
} from './toolkit.js';

/** Applications call this rotation by name. */
const ROTATION = 'support-private-rotation';

export const nodeLacksRotation = defineFault({
  id: 'node-lacks-rotation',
  title: "a node's rotations.json lacks a rotation the others have",
  worksOnRealNodes: true,
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({ ...config, rotations: withoutKey(config.rotations, ROTATION) }),
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const file = await readNodeFile(node, 'rotations.json');
    const response = await sendUniqueChat(lab, node, { model: `rotation/${ROTATION}` });
    const isListed = file.includes(`"${ROTATION}"`);
    return {
      isActive: !isListed && response.status >= 400 && response.text.includes('not found'),
      observed: `its rotations.json ${isListed ? 'holds' : 'lacks'} ${ROTATION}; a chat over it gets ${summarizeReply(response)}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
