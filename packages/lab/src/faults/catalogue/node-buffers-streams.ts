import {
  addNodeProxy,
  allNodesIfAtLeast,
  countStreamChunks,
  defineFault,
  expectedFinding,
  needs,
  nodeUrls,
  removeNodeProxy,
  suspect,
} from '../toolkit.js';

/** The proof requests several streams, because on a busy machine a single one may arrive in few chunks by chance. */
const SAMPLE_STREAMS = 3;

export const nodeBuffersStreams = defineFault({
  id: 'node-buffers-streams',
  title: 'a proxy in front of one node buffers streams until they are complete',
  worksOnRealNodes: true,
  targetKind: 'node',
  requires: [needs.streams],
  // With only 1 node, the diagnosis could not distinguish the node from the provider.
  possibleTargets: allNodesIfAtLeast(2),
  injectAndReturnState: ({ lab, target }) => addNodeProxy(lab, target, { kind: 'hold' }),
  revert: ({ lab, target }, proxy) => removeNodeProxy(lab, target, proxy),
  async proveActive({ lab, target }) {
    const { proxiedUrl, directUrl } = nodeUrls(lab.node(target));
    const proxiedChunks: number[] = [];
    const directChunks: number[] = [];
    for (let sample = 0; sample < SAMPLE_STREAMS; sample += 1) {
      proxiedChunks.push(await countStreamChunks(lab, proxiedUrl));
      directChunks.push(await countStreamChunks(lab, directUrl));
    }
    const maxDirectChunks = Math.max(...directChunks);
    const doesNodeStream = maxDirectChunks > 2;
    const isBuffered = proxiedChunks.every((chunks) => chunks < maxDirectChunks / 2);
    return {
      isActive: doesNodeStream && isBuffered,
      observed: `streams arrive in ${proxiedChunks.join(', ')} chunks on the clients' port, in ${directChunks.join(', ')} on its own`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
