import {
  defineFault,
  expectedFinding,
  idsOnDisk,
  type LabSpec,
  onlyTargetNode,
  plannedSetup,
  type Requirement,
  rankedRotations,
  sendUniqueChat,
  summarizeReply,
  suspect,
  symptoms,
  withoutKey,
} from '../toolkit.js';

const rotationToRemove = (labSpec: LabSpec): string => rankedRotations(labSpec)[0]?.id ?? '';

const rotationOnNode: Requirement = (labSpec, node) => {
  if (labSpec.rotations.length === 0) return { why: 'the lab has no rotation', advice: 'add one to rotations.json' };
  const rotation = rotationToRemove(labSpec);
  if (rotation in plannedSetup(labSpec, node).rotations) return undefined;
  return { why: `${node} lacks the rotation ${rotation} already`, advice: 'choose another node' };
};

export const nodeLacksRotation = defineFault({
  id: 'node-lacks-rotation',
  title: "a node's rotations.json lacks a rotation the others have",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [rotationOnNode],
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config, { lab }) => ({ ...config, rotations: withoutKey(config.rotations, rotationToRemove(lab.spec)) }),
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const rotation = rotationToRemove(lab.spec);
    const response = await sendUniqueChat(lab, node, { model: `rotation/${rotation}` });
    const isListed = (await idsOnDisk(node, 'rotations.json')).includes(rotation);
    return {
      isActive: !isListed && response.status >= 400 && response.text.includes('not found'),
      observed: `its rotations.json ${isListed ? 'holds' : 'lacks'} ${rotation}; a chat over it gets ${summarizeReply(response)}`,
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
