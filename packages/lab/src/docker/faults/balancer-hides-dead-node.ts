import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import { sampleBalancerStatuses } from '../../faults/observe/through-balancer.js';
import { handlesOf } from './handles-of.js';

/** A node is dead, but the balancer retries on the next one, so clients notice nothing. This needs at least 2 nodes. */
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
    // The node's TCP proxies must refuse connections too, as the dead node's port would.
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
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    return {
      inForce: !open && failed === 0,
      seen: `the port of ${target} is ${open ? 'open' : 'closed'}; ${failed} of ${statuses.length} requests through the balancer fail`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
