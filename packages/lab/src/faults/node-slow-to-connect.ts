import { defineFault } from './define-fault.js';
import { addNodeProxy, removeNodeProxy } from './edges.js';
import { expectedFinding, suspect } from './expect.js';
import { measureRootLatencyMs } from './observe/reply.js';

/**
 * Fault: the first response on each connection is late, as when a server resolves its clients' names. A proxy in front of the node adds
 * the delay. The proof times `GET /` through the proxy and on the node's own port; half of the delay suffices, to allow for noise.
 */
export const nodeSlowToConnect = defineFault({
  id: 'node-slow-to-connect',
  title: 'a node delays the first request on each new connection',
  released: true,
  at: 'node',
  waits: true,
  ranges: { ms: [1300, 5200] },
  // The diagnosis needs a second node to compare the latency with.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  standing: ({ lab, place: target, drawn }) => addNodeProxy(lab, target, { kind: 'delay', ms: Math.round(drawn('ms')), onlyFirst: true }),
  undo: ({ lab, place: target }, edge) => removeNodeProxy(lab, target, edge),
  async prove({ lab, place: target, drawn }) {
    const { own, url } = lab.node(target);
    const [proxiedMs, directMs] = [await measureRootLatencyMs(url), await measureRootLatencyMs(`http://${own.host}:${own.port}`)];
    return {
      inForce: proxiedMs - directMs >= 0.5 * drawn('ms'),
      seen: `GET / takes ${proxiedMs} ms on the clients' port and ${directMs} ms on its own`,
    };
  },
  expect: (spec, target) => expectedFinding(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
