import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import { sampleBalancerStatuses } from '../../faults/observe/through-balancer.js';
import { nodeOf } from '../../spec/spec.js';
import { handlesOf } from './handles-of.js';

const keyOf = (target: string): string => `balancer-stale-list:${target}`;

/** The balancer was reloaded with an outdated list, so it sends one node's share of the requests to an address where nothing listens. */
export const balancerStaleList = defineFault({
  id: 'balancer-stale-list',
  title: "the balancer was reloaded with a node's old address",
  released: true,
  engine: 'docker',
  at: 'node',
  async started({ lab, place: target }) {
    const { name } = nodeOf(lab.spec, target);
    // Port 1 in the balancer's own container is closed, so requests fail at once.
    lab.balancer.upstreams.put(keyOf(target), (upstreams) =>
      upstreams.map((upstream) => (upstream.name === name ? { name, endpoint: { host: '127.0.0.1', port: 1 } } : upstream)),
    );
  },
  async undo({ lab, place: target }) {
    lab.balancer.upstreams.drop(keyOf(target));
  },
  async prove({ lab, place: target }) {
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    const isListening = await listens(lab.node(target).own);
    const { output } = await handlesOf(lab).balancer.container.exec(['sh', '-c', 'cat /etc/aisbf-balancer/*']);
    const stale = output.includes('server 127.0.0.1:1 ') || / 127\.0\.0\.1:1$/m.test(output);
    return {
      inForce: isListening && stale && failed > 0,
      seen: `${target} ${isListening ? 'listens' : 'does not listen'}; the balancer's list ${stale ? 'has an old address' : 'is right'}, ${failed} of ${statuses.length} requests fail`,
    };
  },
  expect: (spec, target) =>
    expectedFinding(symptoms.everyOtherRequestFails, 'balancer', 'infrastructure', suspect.balancer, suspect.node(spec, target)),
});
