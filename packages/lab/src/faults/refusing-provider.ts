import type { Expected } from '../lab.js';
import { defineFault, type Fault, type FaultRecord } from './define-fault.js';
import { suspect } from './expect.js';
import { countNodesWithFallback } from './observe/fallback-providers.js';
import { listens } from './observe/tcp.js';
import { clearProviderCooldown } from './provider-fault.js';

interface RefusingProvider extends Required<Pick<FaultRecord<undefined>, 'id' | 'title' | 'setup'>> {
  /** Returns how many of the lab's nodes must have a fallback for the provider in a rotation. */
  expectedNodesWithFallback(nodes: number): number;
  expect(provider: ReturnType<typeof suspect.provider>): Expected;
}

/**
 * Defines a fault in which a provider refuses connections. `setup` decides whether its rotations have a fallback. The proof checks that
 * the provider's port is closed and counts the nodes that have one.
 */
export function defineRefusingProviderFault({ id, title, setup, expectedNodesWithFallback, expect }: RefusingProvider): Fault {
  return defineFault({
    id,
    title,
    released: true,
    at: 'provider',
    nodes: (spec) => spec.nodes.map((node) => node.id),
    setup,
    async started({ lab, place: target }) {
      await lab.upstreams.behave(target, { kind: 'refuse' });
    },
    async undo({ lab, place: target }) {
      await lab.upstreams.behave(target, { kind: 'answer' });
      await clearProviderCooldown(lab, target);
    },
    async prove({ lab, place: target }) {
      const isOpen = await listens(lab.upstreams.endpoint(target));
      const nodesWithFallback = await countNodesWithFallback(lab, target);
      return {
        inForce: !isOpen && nodesWithFallback === expectedNodesWithFallback(lab.nodes.length),
        seen: `the port of ${target} is ${isOpen ? 'open' : 'closed'}; on ${nodesWithFallback} nodes a rotation has a second member beside it`,
      };
    },
    expect: (_spec, target) => expect(suspect.provider(target)),
  });
}
