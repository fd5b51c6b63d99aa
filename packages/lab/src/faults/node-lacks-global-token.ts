import { randomBytes } from 'node:crypto';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expected, suspect, symptoms } from './expect.js';
import { inShort } from './observe/chat.js';
import { fileOf } from './observe/files.js';

/** A node's list of global tokens is out of step: it has another one than the apps. */
export const nodeLacksGlobalToken = defineFault<string>({
  id: 'node-lacks-global-token',
  title: "a node's list of global tokens differs from the others'",
  released: true,
  at: 'node',
  isPossible: ({ identities }) => identities.some(({ kind }) => kind === 'global'),
  nodes: (_spec, target) => [target],
  starting: async () => randomBytes(24).toString('hex'),
  setup: (setup, _site, other) => ({
    ...setup,
    aisbf: { ...setup.aisbf, auth: { ...setup.aisbf.auth, tokens: other === undefined ? [] : [other] } },
  }),
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    const global = lab.spec.identities.find(({ kind }) => kind === 'global');
    const token = lab.token(global?.id ?? '');
    const held = (await fileOf(node, 'aisbf.json')).includes(token);
    const response = await send(`${node.url}/api/rotations`, { token });
    return {
      inForce: !held && response.status === 403,
      seen: `its aisbf.json ${held ? 'lists' : 'does not list'} the apps' global token; a listing with it gets ${inShort(response)}`,
    };
  },
  expect: (spec, target) => expected(symptoms.tokenHere, 'auth', 'infrastructure', suspect.node(spec, target)),
});
