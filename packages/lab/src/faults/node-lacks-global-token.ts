import { randomBytes } from 'node:crypto';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { summarizeReply } from './observe/chat.js';
import { readNodeFile } from './observe/files.js';

/**
 * Fault: one node's list of global tokens is out of sync. The lab restarts the node with a random token as its only one. The proof shows
 * that the applications' token is missing from the node's aisbf.json and gets 403.
 */
export const nodeLacksGlobalToken = defineFault<string>({
  id: 'node-lacks-global-token',
  title: "a node's list of global tokens differs from the others'",
  released: true,
  at: 'node',
  isPossible: ({ identities }) => identities.some(({ kind }) => kind === 'global'),
  nodes: (_spec, target) => [target],
  starting: async () => randomBytes(24).toString('hex'),
  setup: (setup, _site, randomToken) => ({
    ...setup,
    aisbf: { ...setup.aisbf, auth: { ...setup.aisbf.auth, tokens: randomToken === undefined ? [] : [randomToken] } },
  }),
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    const globalIdentity = lab.spec.identities.find(({ kind }) => kind === 'global');
    const token = lab.token(globalIdentity?.id ?? '');
    const isListed = (await readNodeFile(node, 'aisbf.json')).includes(token);
    const response = await send(`${node.url}/api/rotations`, { token });
    return {
      inForce: !isListed && response.status === 403,
      seen: `its aisbf.json ${isListed ? 'lists' : 'does not list'} the apps' global token; a listing with it gets ${summarizeReply(response)}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'auth', 'infrastructure', suspect.node(spec, target)),
});
