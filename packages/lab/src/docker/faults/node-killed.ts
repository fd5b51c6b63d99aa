import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import { stateOf } from './handles-of.js';

/** A node's container was killed. The balancer has not noticed, and still sends requests to it. */
export const nodeKilled = defineFault({
  id: 'node-killed',
  title: "a node's container was killed",
  released: true,
  engine: 'docker',
  at: 'node',
  async started({ lab, place: target }) {
    await lab.node(target).kill();
  },
  async undo({ lab, place: target }) {
    if (!lab.node(target).running()) await lab.node(target).start();
  },
  async prove({ lab, place: target }) {
    const { Status, ExitCode } = await stateOf(lab, target);
    const open = await listens(lab.node(target).own);
    return {
      inForce: Status === 'exited' && !open,
      seen: `its container is ${Status} (${ExitCode}), its port is ${open ? 'open' : 'closed'}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
