import {
  DEFAULT_RELEASE,
  defineFault,
  differsFromSomeNode,
  expectedFinding,
  labGlobalToken,
  onlyTargetNode,
  releaseBefore,
  send,
  suspect,
  symptoms,
} from './toolkit.js';

/** The previous release, which works with the same tables and files. */
const PREVIOUS_RELEASE = releaseBefore(DEFAULT_RELEASE);

export const nodeOtherVersion = defineFault({
  id: 'node-other-version',
  title: 'a node runs another version',
  worksOnRealNodes: true,
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config) => ({ ...config, release: PREVIOUS_RELEASE }),
  async proveActive({ lab, target }) {
    const responses = await Promise.all(lab.nodes.map((node) => send(`${node.url}/version`, { token: labGlobalToken(lab) })));
    const versions = responses.map(({ text }) => /\d+\.\d+\.\d+/.exec(text)?.[0] ?? 'nothing');
    const outdatedNodes = lab.nodes.filter((_, index) => versions[index] === PREVIOUS_RELEASE).map((labNode) => labNode.spec.id);
    return { isActive: differsFromSomeNode(target, outdatedNodes, lab), observed: `the nodes report the versions ${versions.join(', ')}` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
