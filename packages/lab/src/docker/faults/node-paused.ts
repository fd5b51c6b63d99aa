import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import { send } from '../../send.js';
import { stateOf } from './handles-of.js';

/** A node's container is paused. The kernel still accepts connections for it, but no response comes. */
export const nodePaused = defineFault({
  id: 'node-paused',
  title: "a node's container is paused: it accepts connections and never responds",
  released: true,
  engine: 'docker',
  at: 'node',
  async started({ lab, place: target }) {
    await lab.node(target).freeze();
  },
  async undo({ lab, place: target }) {
    if ((await stateOf(lab, target)).Paused) await lab.node(target).thaw();
  },
  async prove({ lab, place: target }) {
    const { Paused } = await stateOf(lab, target);
    const { own: endpoint } = lab.node(target);
    const open = await listens(endpoint);
    const outcome = await send(`http://${endpoint.host}:${endpoint.port}/`, { timeoutMs: 1500 }).then(
      ({ status }) => `returns ${status}`,
      () => 'does not respond',
    );
    return {
      inForce: Paused && open && outcome === 'does not respond',
      seen: `its container is ${Paused ? 'paused' : 'not paused'}; its port is ${open ? 'open' : 'closed'} and ${outcome}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
