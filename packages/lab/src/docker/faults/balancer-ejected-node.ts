import { defineFault } from '../../faults/define-fault.js';
import { expectedWarning, suspect } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import { sampleBalancerStatuses } from '../../faults/observe/through-balancer.js';
import { handlesOf } from './handles-of.js';

/** The balancer ejected a node after one failure and never took it back. This needs at least 2 nodes. */
export const balancerEjectedNode = defineFault({
  id: 'balancer-ejected-node',
  title: 'the balancer ejected a node that is healthy again',
  released: true,
  engine: 'docker',
  at: 'node',
  targets: (spec) => (spec.nodes.length < 2 ? [] : spec.nodes.map(({ id }) => id)),
  async started({ lab, place: target }) {
    handlesOf(lab).balancer.eject(true);
    const { balancer } = lab.node(target).wires;
    await balancer.refuse();
    await sampleBalancerStatuses(lab);
    await balancer.revert();
  },
  async undo({ lab }) {
    handlesOf(lab).balancer.eject(false);
  },
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    const before = node.wires.balancer.connections;
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    const newConnections = node.wires.balancer.connections - before;
    const isListening = await listens(node.own);
    return {
      inForce: isListening && failed === 0 && newConnections === 0,
      seen: `${target} ${isListening ? 'listens' : 'does not listen'} and gets ${newConnections} of ${statuses.length} requests through the balancer; ${failed} fail`,
    };
  },
  expect: (spec, target) => expectedWarning(null, 'balancer', 'infrastructure', suspect.balancer, suspect.node(spec, target)),
});
