import { defineFault } from './define-fault.js';
import { addNodeProxy, removeNodeProxy } from './edges.js';
import { expectedFinding, suspect } from './expect.js';
import { countStreamChunks } from './observe/stream.js';

/** On a busy machine 1 stream may arrive in few chunks by chance, but hardly 3 in a row. */
const SAMPLE_STREAMS = 3;

/**
 * Fault: a proxy in front of one node buffers streams until they are complete. The proof checks that streams through the proxy arrive in
 * fewer than half as many chunks as on the node's own port, which bypasses it.
 */
export const nodeBuffersStreams = defineFault({
  id: 'node-buffers-streams',
  title: 'a proxy in front of one node buffers streams until they are complete',
  released: true,
  at: 'node',
  // With only 1 node, the diagnosis could not distinguish the node from the provider.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  standing: ({ lab, place: target }) => addNodeProxy(lab, target, { kind: 'hold' }),
  undo: ({ lab, place: target }, edge) => removeNodeProxy(lab, target, edge),
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const [proxiedChunks, directChunks]: [number[], number[]] = [[], []];
    for (let sample = 0; sample < SAMPLE_STREAMS; sample += 1) {
      proxiedChunks.push(await countStreamChunks(lab, url));
      directChunks.push(await countStreamChunks(lab, `http://${own.host}:${own.port}`));
    }
    const maxDirectChunks = Math.max(...directChunks);
    return {
      inForce: maxDirectChunks > 2 && proxiedChunks.every((chunks) => chunks * 2 < maxDirectChunks),
      seen: `streams arrive in ${proxiedChunks.join(', ')} chunks on the clients' port, in ${directChunks.join(', ')} on its own`,
    };
  },
  expect: (spec, target) => expectedFinding(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
