import {
  DEFAULT_RELEASE,
  defineFault,
  differsFromSomeNode,
  expectedFinding,
  type Lab,
  labGlobalToken,
  onlyTargetNode,
  releaseBefore,
  send,
  suspect,
  symptoms,
} from '../toolkit.js';

/** The previous release, which works with the same tables and files. */
const PREVIOUS_RELEASE = releaseBefore(DEFAULT_RELEASE);

const otherRelease = ({ spec }: Lab): string => (spec.release === PREVIOUS_RELEASE ? DEFAULT_RELEASE : PREVIOUS_RELEASE);

export const nodeOtherVersion = defineFault({
  id: 'node-other-version',
  title: 'a node runs another version',
  worksOnRealNodes: true,
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  editNodeConfig: (config, { lab }) => ({ ...config, release: otherRelease(lab) }),
  async proveActive({ lab, target }) {
    const responses = await Promise.all(lab.nodes.map((node) => send(`${node.url}/version`, { token: labGlobalToken(lab) })));
    const versions = responses.map(({ text }) => /\d+\.\d+\.\d+/.exec(text)?.[0] ?? 'nothing');
    const differingNodes = lab.nodes.filter((_, index) => versions[index] === otherRelease(lab)).map((labNode) => labNode.spec.id);
    return { isActive: differsFromSomeNode(target, differingNodes, lab), observed: `the nodes report the versions ${versions.join(', ')}` };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({
      symptom: symptoms.changeNotVisible,
      faultyLayer: 'node',
      fixCategory: 'infrastructure',
      suspects: [suspect.node(labSpec, target)],
    }),
});
