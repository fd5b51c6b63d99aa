import { nodeOf } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { expectedWarning, suspect } from './expect.js';
import { listens } from './observe/tcp.js';
import { sampleBalancerStatuses } from './observe/through-balancer.js';

const keyOf = (target: string): string => `balancer-misses-node:${target}`;

/**
 * Fault: a healthy node is missing from the balancer's upstreams. The lab removes it from the list, so it needs 2 nodes or more. The proof
 * cuts the link (`wire`) from the balancer to the node and shows that no request fails.
 */
export const balancerMissesNode = defineFault({
  id: 'balancer-misses-node',
  title: 'a healthy node gets no traffic',
  released: true,
  at: 'node',
  targets: (spec) => (spec.nodes.length < 2 ? [] : spec.nodes.map(({ id }) => id)),
  async starting({ lab, place: target }) {
    const { name } = nodeOf(lab.spec, target);
    lab.balancer.upstreams.put(keyOf(target), (upstreams) => upstreams.filter((upstream) => upstream.name !== name));
    return undefined;
  },
  async undo({ lab, place: target }) {
    lab.balancer.upstreams.drop(keyOf(target));
  },
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    // If the balancer still used this node, some requests would fail while the link is cut.
    await node.wires.balancer.refuse();
    const statuses = await sampleBalancerStatuses(lab);
    await node.wires.balancer.revert();
    const failed = statuses.filter((status) => status >= 500).length;
    const isListening = await listens(node.own);
    return {
      inForce: isListening && failed === 0,
      seen: `${target} ${isListening ? 'listens' : 'does not listen'}; with its link cut ${failed} of ${statuses.length} requests through the balancer fail`,
    };
  },
  expect: (spec, target) => expectedWarning(null, 'balancer', 'infrastructure', suspect.balancer, suspect.node(spec, target)),
});
