import { DEFAULT_RELEASE, releaseBefore } from 'fake-aisbf/releases';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expected, suspect, symptoms } from './expect.js';
import { isSetApart } from './observe/set-apart.js';

/** As a node that an upgrade left behind; it works with the same tables and files. */
const OTHER = releaseBefore(DEFAULT_RELEASE);

/** One node runs another release than the others. */
export const nodeOtherVersion = defineFault({
  id: 'node-other-version',
  title: 'a node runs another version',
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: (setup) => ({ ...setup, release: OTHER }),
  async prove({ lab, place: target }) {
    const responses = await Promise.all(lab.nodes.map((node) => send(`${node.url}/version`, { token: lab.internals.secrets.own })));
    const told = responses.map(({ text }) => /\d+\.\d+\.\d+/.exec(text)?.[0] ?? 'nothing');
    const odd = lab.nodes.filter((_, index) => told[index] === OTHER).map(({ spec }) => spec.id);
    return { inForce: isSetApart(target, odd, lab), seen: `the nodes say they are ${told.join(', ')}` };
  },
  expect: (spec, target) => expected(symptoms.notVisible, 'node', 'infrastructure', suspect.node(spec, target)),
});
