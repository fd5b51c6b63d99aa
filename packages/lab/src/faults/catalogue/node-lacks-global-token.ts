import { randomBytes } from 'node:crypto';
import { z } from 'zod';
import { defineFault, expectedFinding, needs, onlyTargetNode, readNodeFile, send, summarizeReply, suspect, symptoms } from '../toolkit.js';

const settingsSchema = z.object({ auth: z.object({ tokens: z.array(z.string()) }) });

export const nodeLacksGlobalToken = defineFault<string>({
  id: 'node-lacks-global-token',
  title: "a node's list of global tokens differs from the others'",
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.globalIdentity],
  nodesToRestart: onlyTargetNode,
  injectBeforeNodesStart: async () => randomBytes(24).toString('hex'),
  editNodeConfig: (config, _context, randomToken) => ({
    ...config,
    aisbf: { ...config.aisbf, auth: { ...config.aisbf.auth, tokens: randomToken === undefined ? [] : [randomToken] } },
  }),
  async proveActive({ lab, target }) {
    const node = lab.node(target);
    const globalIdentity = lab.spec.identities.find(({ kind }) => kind === 'global');
    const token = lab.token(globalIdentity?.id ?? '');
    const isListed = settingsSchema.parse(JSON.parse(await readNodeFile(node, 'aisbf.json'))).auth.tokens.includes(token);
    const response = await send(`${node.url}/api/rotations`, { token });
    return {
      isActive: !isListed && response.status === 403,
      observed: `its aisbf.json ${isListed ? 'lists' : 'does not list'} the apps' global token; a listing with it gets ${summarizeReply(response)}`,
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
