import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import { NODE_PORT } from '../docker-node.js';
import { handlesOf } from './handles-of.js';

/** A node's container was restarted and got a new published port. Clients that use the old one cannot connect. */
export const nodePortMoved = defineFault<number>({
  id: 'node-port-moved',
  title: "a node's published port changed when its container was restarted",
  released: true,
  engine: 'docker',
  at: 'node',
  async starting({ lab, place: target }) {
    return handlesOf(lab).node(target).docker.container().published(NODE_PORT);
  },
  async started({ lab, place: target }, oldPort) {
    const { container, follow } = handlesOf(lab).node(target).docker;
    const node = lab.node(target);
    // Docker may assign the same port again, which would be no fault.
    for (let attempt = 0; attempt < 5 && container().published(NODE_PORT) === oldPort; attempt += 1) {
      await container().stop();
      await container().start();
    }
    follow();
    if (oldPort !== undefined)
      for (const wire of [node.wires.client, node.wires.balancer]) wire.retarget({ host: '127.0.0.1', port: oldPort });
  },
  async undo({ lab, place: target }) {
    handlesOf(lab).node(target).docker.follow();
  },
  async prove({ lab, place: target }, oldPort) {
    const newPort = handlesOf(lab).node(target).docker.container().published(NODE_PORT);
    const [isOldPortOpen, isNewPortOpen] = await Promise.all([
      oldPort === undefined ? false : listens({ host: '127.0.0.1', port: oldPort }),
      listens({ host: '127.0.0.1', port: newPort }),
    ]);
    return {
      inForce: oldPort !== undefined && newPort !== oldPort && !isOldPortOpen && isNewPortOpen,
      seen: `it was published at ${oldPort ?? 'no other port'} (${isOldPortOpen ? 'open' : 'closed'}) and is at ${newPort} (${isNewPortOpen ? 'open' : 'closed'})`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
