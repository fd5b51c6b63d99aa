import { DEFAULT_RELEASE, releaseBefore } from 'fake-aisbf/releases';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { differsFromSomeNode } from './observe/differs-from-some-node.js';

/** The previous release, which works with the same tables and files. */
const PREVIOUS_RELEASE = releaseBefore(DEFAULT_RELEASE);

/** Fault: an upgrade skipped one node. The lab restarts it on the previous release. The proof compares `/version` of all nodes. */
export const nodeOtherVersion = defineFault({
  id: 'node-other-version',
  title: 'a node runs another version',
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: (setup) => ({ ...setup, release: PREVIOUS_RELEASE }),
  async prove({ lab, place: target }) {
    const responses = await Promise.all(lab.nodes.map((node) => send(`${node.url}/version`, { token: lab.internals.secrets.own })));
    const versions = responses.map(({ text }) => /\d+\.\d+\.\d+/.exec(text)?.[0] ?? 'nothing');
    const outdatedNodes = lab.nodes.filter((_, index) => versions[index] === PREVIOUS_RELEASE).map(({ spec }) => spec.id);
    return { inForce: differsFromSomeNode(target, outdatedNodes, lab), seen: `the nodes report the versions ${versions.join(', ')}` };
  },
  expect: (spec, target) => expectedFinding(symptoms.changeNotVisible, 'node', 'infrastructure', suspect.node(spec, target)),
});
