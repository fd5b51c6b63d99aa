import type { NodeSetup } from '../files/node-files.js';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { differsFromSomeNode } from './observe/differs-from-some-node.js';
import { readNodeFile } from './observe/files.js';

/** The limit is so low that a handful of requests from one client exceeds it. */
const REQUESTS_PER_MINUTE = 3;

function withRateLimit(setup: NodeSetup): NodeSetup {
  const limit = { requests_per_minute: REQUESTS_PER_MINUTE, requests_per_hour: 1000 };
  return { ...setup, aisbf: { ...setup.aisbf, client_rate_limiting: { enabled: true, api: limit, general: limit } } };
}

/**
 * Fault: one node rate-limits its clients and the others do not. The lab restarts it with a limit. The proof finds the limit in this
 * node's aisbf.json, and sends requests until it gets 429.
 */
export const nodeRateLimits = defineFault({
  id: 'node-rate-limits',
  title: 'a node rate-limits its clients and the others do not',
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: withRateLimit,
  async prove({ lab, place: target }) {
    const files = await Promise.all(lab.nodes.map((node) => readNodeFile(node, 'aisbf.json')));
    const limitingNodes = lab.nodes
      .filter((_, index) => files[index]?.includes(`"requests_per_minute": ${REQUESTS_PER_MINUTE}`))
      .map(({ spec }) => spec.id);
    const statuses: number[] = [];
    for (let sent = 0; sent < REQUESTS_PER_MINUTE + 2; sent += 1) statuses.push((await send(`${lab.node(target).url}/`)).status);
    return {
      inForce: differsFromSomeNode(target, limitingNodes, lab) && statuses.at(-1) === 429,
      seen: `${limitingNodes.join(', ') || 'no node'}: set to ${REQUESTS_PER_MINUTE} a minute; GET / of ${target} gets ${statuses.join(', ')}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
