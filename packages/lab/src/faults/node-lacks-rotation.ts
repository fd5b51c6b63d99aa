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

/** Applications call this rotation (a weighted group of providers) by name. */
const ROTATION = 'support-private-rotation';

/**
 * Fault: one node lacks a rotation, as when the dashboard saved it only on the others. The lab restarts the node without it. The proof
 * reads the node's rotations.json and shows that a chat over the rotation gets "not found".
 */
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
