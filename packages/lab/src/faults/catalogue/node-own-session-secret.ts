import { createHash, randomBytes } from 'node:crypto';
import {
  allNodesIfAtLeast,
  defineFault,
  expectedFinding,
  type LabNode,
  onlyTargetNode,
  readNodeFile,
  suspect,
  symptoms,
} from '../toolkit.js';

/** Returns a short hash of the node's session secret, so that secrets can be compared without printing them. */
async function secretDigest(node: LabNode): Promise<string> {
  return createHash('sha256')
    .update(await readNodeFile(node, 'session_secret.key'))
    .digest('hex')
    .slice(0, 12);
}

/** One node generated its own session secret at its first start, as nodes do unless one is deployed. */
export const nodeOwnSessionSecret = defineFault<string>({
  id: 'node-own-session-secret',
  title: 'a node signs dashboard sessions with a secret of its own',
  worksOnRealNodes: true,
  targetKind: 'node',
  // The diagnosis needs 3 nodes to identify the one that differs.
  possibleTargets: allNodesIfAtLeast(3),
  nodesToRestart: onlyTargetNode,
  injectBeforeNodesStart: async () => randomBytes(24).toString('hex'),
  editNodeConfig: (config, _context, secret) => (secret === undefined ? config : { ...config, sessionSecret: secret }),
  async proveActive({ lab, target }) {
    const targetDigest = await secretDigest(lab.node(target));
    const otherNodes = lab.nodes.filter((node) => node.spec.id !== target);
    const otherDigests = await Promise.all(otherNodes.map(secretDigest));
    const doOthersShareSecret = new Set(otherDigests).size < otherDigests.length;
    return {
      isActive: !otherDigests.includes(targetDigest) && doOthersShareSecret,
      observed: `its session_secret.key has the digest ${targetDigest}, the others' have ${[...new Set(otherDigests)].join(', ')}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.tokenWorksHereNotThere,
      faultyLayer: 'auth',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
