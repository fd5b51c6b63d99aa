import { createHash, randomBytes } from 'node:crypto';
import type { LabNode } from '../lab-parts.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { readNodeFile } from './observe/files.js';

/** Returns a short hash of the node's session secret, so that secrets can be compared without printing them. */
async function secretDigest(node: LabNode): Promise<string> {
  return createHash('sha256')
    .update(await readNodeFile(node, 'session_secret.key'))
    .digest('hex')
    .slice(0, 12);
}

/**
 * Fault: one node generated its own session secret at its first start, as nodes do unless one is deployed. The lab restarts it with a
 * random secret. The proof shows that its secret differs while other nodes share theirs.
 */
export const nodeOwnSessionSecret = defineFault<string>({
  id: 'node-own-session-secret',
  title: 'a node signs dashboard sessions with a secret of its own',
  released: true,
  at: 'node',
  // It takes 3 nodes to identify the one that differs.
  targets: ({ nodes }) => (nodes.length < 3 ? [] : nodes.map(({ id }) => id)),
  nodes: (_spec, target) => [target],
  starting: async () => randomBytes(24).toString('hex'),
  setup: (setup, _site, secret) => (secret === undefined ? setup : { ...setup, sessionSecret: secret }),
  async prove({ lab, place: target }) {
    const targetDigest = await secretDigest(lab.node(target));
    const otherDigests = await Promise.all(lab.nodes.filter(({ spec }) => spec.id !== target).map(secretDigest));
    return {
      inForce: !otherDigests.includes(targetDigest) && new Set(otherDigests).size < otherDigests.length,
      seen: `its session_secret.key has the digest ${targetDigest}, the others' have ${[...new Set(otherDigests)].join(', ')}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'infrastructure', suspect.node(spec, target)),
});
