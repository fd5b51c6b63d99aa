import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import { listens, probeTcpPort } from '../../faults/observe/tcp.js';
import { sampleBalancerStatuses } from '../../faults/observe/through-balancer.js';
import type { Endpoint } from '../../net/endpoint.js';
import { NODE_PORT } from '../docker-node.js';
import { handlesOf } from './handles-of.js';

const TIMEOUT_MS = 60_000;
/** The kernel takes 3 s to give up on an address that no host has. */
const CONNECT_TIMEOUT_MS = 5_000;

/** Waits until connections to a removed address fail. They hang for as long as the kernel still has the address cached. */
async function waitUntilUnreachable(endpoint: Endpoint): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MS;
  while ((await probeTcpPort(endpoint, CONNECT_TIMEOUT_MS)) !== 'closed' && Date.now() < deadline);
}

/** A node has left the network that it shares with the balancer. It serves direct requests, but those through the balancer fail. */
export const nodeCutFromBalancer = defineFault({
  id: 'node-cut-from-balancer',
  title: 'the balancer lost its link to one node, which responds to direct requests',
  released: true,
  engine: 'docker',
  at: 'node',
  async started({ lab, place: target }) {
    const { front, container } = handlesOf(lab).node(target).docker;
    if (front === undefined) return;
    const endpoint = { host: container().addressIn(front), port: NODE_PORT };
    await container().leave(front);
    await waitUntilUnreachable(endpoint);
  },
  async undo({ lab, place: target }) {
    const { front, container, follow } = handlesOf(lab).node(target).docker;
    if (front !== undefined) await container().join(front);
    follow();
  },
  async prove({ lab, place: target }) {
    const { front, container } = handlesOf(lab).node(target).docker;
    const isInNetwork = front !== undefined && (await container().networks()).includes(front.name);
    const isListening = await listens(lab.node(target).own);
    const statuses = await sampleBalancerStatuses(lab);
    const failed = statuses.filter((status) => status >= 500).length;
    return {
      inForce: isListening && !isInNetwork && failed > 0,
      seen: `${target} ${isListening ? 'listens' : 'does not listen'} and is ${isInNetwork ? '' : 'not '}in the balancer's network; ${failed} of ${statuses.length} requests through the balancer fail`,
    };
  },
  expect: (spec, target) =>
    expectedFinding(symptoms.everyOtherRequestFails, 'balancer', 'infrastructure', suspect.balancer, suspect.node(spec, target)),
});
