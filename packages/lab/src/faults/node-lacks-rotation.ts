import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { sendUniqueChat, summarizeReply } from './observe/chat.js';
import { readNodeFile } from './observe/files.js';
import { withoutKey } from './setup-edits.js';

/** Applications call this rotation (a weighted group of providers) by name. */
const ROTATION = 'support-private-rotation';

/**
 * Fault: one node lacks a rotation, as when the dashboard saved it only on the others. The lab restarts the node without it. The proof
 * reads the node's rotations.json and shows that a chat over the rotation gets "not found".
 */
export const nodeLacksRotation = defineFault({
  id: 'node-lacks-rotation',
  title: "a node's rotations.json lacks a rotation the others have",
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: (setup) => ({ ...setup, rotations: withoutKey(setup.rotations, ROTATION) }),
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    const file = await readNodeFile(node, 'rotations.json');
    const response = await sendUniqueChat(lab, node, { model: `rotation/${ROTATION}` });
    const isListed = file.includes(`"${ROTATION}"`);
    return {
      inForce: !isListed && response.status >= 400 && response.text.includes('not found'),
      seen: `its rotations.json ${isListed ? 'holds' : 'lacks'} ${ROTATION}; a chat over it gets ${summarizeReply(response)}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'node', 'infrastructure', suspect.node(spec, target)),
});
