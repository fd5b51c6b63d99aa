import { defineFault } from '../../faults/define-fault.js';
import { expected, suspect, symptoms } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import { throughBalancer } from '../../faults/observe/through-balancer.js';
import { handlesOf } from './handles-of.js';

/** A node is dead and the balancer tries the next one: who asks through it notices nothing. With one node there is no next one. */
export const balancerHidesDeadNode = defineFault({
  id: 'balancer-hides-dead-node',
  title: 'a node is down, and the balancer hides it by retrying the next one',
  released: true,
  engine: 'docker',
  at: 'node',
  targets: (spec) => (spec.nodes.length < 2 ? [] : spec.nodes.map(({ id }) => id)),
  async started({ lab, place: target }) {
    handlesOf(lab).balancer.retry(true);
    const node = lab.node(target);
    await node.kill();
    // Nobody listens: the wires must not accept on behalf of a node that is not there.
    await Promise.all([node.wires.client.refuse(), node.wires.balancer.refuse()]);
  },
  async undo({ lab, place: target }) {
    const node = lab.node(target);
    await Promise.all([node.wires.client.revert(), node.wires.balancer.revert()]);
    if (!node.running()) await node.start();
    handlesOf(lab).balancer.retry(false);
  },
  async prove({ lab, place: target }) {
    const open = await listens(lab.node(target).own);
    const statuses = await throughBalancer(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    return {
      inForce: !open && failed === 0,
      seen: `the port of ${target} is ${open ? 'open' : 'closed'}; ${failed} of ${statuses.length} requests through the balancer fail`,
    };
  },
  expect: (spec, target) => expected(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
