import { countStreamChunks, defineFault, expectedWarning, needs, suspect } from '../toolkit.js';

/** The proof requests several streams, because on a busy machine a single one may arrive in few chunks by chance. */
const SAMPLE_STREAMS = 3;

export const balancerBuffersStreams = defineFault({
  id: 'balancer-buffers-streams',
  title: 'the balancer buffers streams until they are complete',
  worksOnRealNodes: true,
  targetKind: 'none',
  requires: [needs.streams],
  async injectBeforeNodesStart({ lab }) {
    lab.balancer.bufferResponses(true);
  },
  async revert({ lab }) {
    lab.balancer.bufferResponses(false);
  },
  async proveActive({ lab }) {
    const directChunks: number[] = [];
    const balancerChunks: number[] = [];
    for (let sample = 0; sample < SAMPLE_STREAMS; sample += 1) {
      balancerChunks.push(await countStreamChunks(lab, lab.balancer.url));
      directChunks.push(await countStreamChunks(lab, lab.nodes[0]?.url ?? ''));
    }
    const maxDirectChunks = Math.max(...directChunks);
    const doesNodeStream = maxDirectChunks > 2;
    const isBuffered = balancerChunks.every((chunks) => chunks < maxDirectChunks / 2);
    return {
      isActive: doesNodeStream && isBuffered,
      observed: `streams arrive in ${balancerChunks.join(', ')} chunks through the balancer, in ${directChunks.join(', ')} from ${lab.nodes[0]?.spec.id}`,
    };
  },
  expectedDiagnosis: () => expectedWarning({ faultyLayer: 'balancer', fixCategory: 'infrastructure', suspects: [suspect.balancer] }),
});
