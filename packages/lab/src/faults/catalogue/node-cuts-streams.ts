import {
  addNodeProxy,
  allNodesIfAtLeast,
  defineFault,
  expectedFinding,
  isStreamComplete,
  needs,
  nodeUrls,
  removeNodeProxy,
  suspect,
} from '../toolkit.js';

export const nodeCutsStreams = defineFault({
  id: 'node-cuts-streams',
  title: 'a proxy in front of one node ends streams before they are complete',
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.streams],
  // With only 1 node, the diagnosis could not distinguish the node from the provider.
  possibleTargets: allNodesIfAtLeast(2),
  randomParameters: { bytes: { min: 100, max: 500, integer: true } },
  injectAndReturnState: ({ lab, target, parameter }) =>
    addNodeProxy(lab, target, { kind: 'cut', afterBytes: Math.round(parameter('bytes')) }),
  revert: ({ lab, target }, proxy) => removeNodeProxy(lab, target, proxy),
  async proveActive({ lab, target }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const isCompleteWithProxy = await isStreamComplete(lab, proxiedUrl);
    const isCompleteWithoutProxy = await isStreamComplete(lab, directUrl);
    return {
      isActive: !isCompleteWithProxy && isCompleteWithoutProxy,
      observed: `a stream is ${isCompleteWithProxy ? 'complete' : 'truncated'} on the clients' port, and ${isCompleteWithoutProxy ? 'complete' : 'truncated'} on its own`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
