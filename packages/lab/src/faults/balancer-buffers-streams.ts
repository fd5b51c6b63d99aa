import { defineFault } from './define-fault.js';
import { expectedWarning, suspect } from './expect.js';
import { countStreamChunks } from './observe/stream.js';

/** On a busy machine 1 stream may arrive in few chunks by chance, but hardly 3 in a row. */
const SAMPLE_STREAMS = 3;

/**
 * Fault: the balancer buffers each response until it is complete. The lab's balancer has a switch for this. The proof checks that streams
 * through the balancer arrive in fewer than half as many chunks as a stream directly from a node.
 */
export const balancerBuffersStreams = defineFault({
  id: 'balancer-buffers-streams',
  title: 'the balancer buffers streams until they are complete',
  released: true,
  at: 'none',
  async starting({ lab }) {
    lab.balancer.bufferResponses(true);
    return undefined;
  },
  async undo({ lab }) {
    lab.balancer.bufferResponses(false);
  },
  async prove({ lab }) {
    const directChunks: number[] = [];
    const balancerChunks: number[] = [];
    for (let sample = 0; sample < SAMPLE_STREAMS; sample += 1) {
      balancerChunks.push(await countStreamChunks(lab, lab.balancer.url));
      directChunks.push(await countStreamChunks(lab, lab.nodes[0]?.url ?? ''));
    }
    const maxDirectChunks = Math.max(...directChunks);
    return {
      inForce: maxDirectChunks > 2 && balancerChunks.every((chunks) => chunks * 2 < maxDirectChunks),
      seen: `streams arrive in ${balancerChunks.join(', ')} chunks through the balancer, in ${directChunks.join(', ')} from ${lab.nodes[0]?.spec.id}`,
    };
  },
  expect: () => expectedWarning(null, 'balancer', 'infrastructure', suspect.balancer),
});
