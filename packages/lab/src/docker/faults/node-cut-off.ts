import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import { handlesOf, stateOf } from './handles-of.js';

/** A node's container still runs but has lost its networks. Connections hang in both directions and are not reset. */
export const nodeCutOff = defineFault({
  id: 'node-cut-off',
  title: "a node's container was taken off its networks",
  released: true,
  engine: 'docker',
  at: 'node',
  async started({ lab, place: target }) {
    const { network, front, container } = handlesOf(lab).node(target).docker;
    for (const labNetwork of [network, front]) if (labNetwork !== undefined) await container().leave(labNetwork);
  },
  async undo({ lab, place: target }) {
    const { network, front, container, follow } = handlesOf(lab).node(target).docker;
    for (const labNetwork of [network, front]) if (labNetwork !== undefined) await container().join(labNetwork);
    // Rejoining has changed the container's addresses and its published port.
    follow();
  },
  async prove({ lab, place: target }) {
    const { Running, networks } = await stateOf(lab, target);
    const open = await listens(lab.node(target).own);
    return {
      inForce: Running && networks.length === 0 && !open,
      seen: `its container ${Running ? 'runs' : 'does not run'} in ${networks.length} networks; its port is ${open ? 'open' : 'out of reach'}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
