import { defineFault } from './define-fault.js';
import { addNodeProxy, removeNodeProxy } from './edges.js';
import { expectedFinding, suspect } from './expect.js';
import { isStreamComplete } from './observe/stream.js';

/**
 * Fault: a proxy in front of one node truncates streams after a random number of bytes. The proof requests a stream through the proxy and
 * on the node's own port, which bypasses it.
 */
export const nodeCutsStreams = defineFault({
  id: 'node-cuts-streams',
  title: 'a proxy in front of one node ends streams before they are complete',
  released: true,
  at: 'node',
  // With only 1 node, the diagnosis could not distinguish the node from the provider.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  ranges: { bytes: [100, 500] },
  standing: ({ lab, place: target, drawn }) => addNodeProxy(lab, target, { kind: 'cut', afterBytes: Math.round(drawn('bytes')) }),
  undo: ({ lab, place: target }, edge) => removeNodeProxy(lab, target, edge),
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const isCompleteWithProxy = await isStreamComplete(lab, url);
    const isCompleteWithoutProxy = await isStreamComplete(lab, `http://${own.host}:${own.port}`);
    return {
      inForce: !isCompleteWithProxy && isCompleteWithoutProxy,
      seen: `a stream is ${isCompleteWithProxy ? 'complete' : 'truncated'} on the clients' port, and ${isCompleteWithoutProxy ? 'complete' : 'truncated'} on its own`,
    };
  },
  expect: (spec, target) => expectedFinding(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
