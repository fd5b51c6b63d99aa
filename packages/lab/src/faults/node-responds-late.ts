import { defineFault } from './define-fault.js';
import { addNodeProxy, removeNodeProxy } from './edges.js';
import { expectedWarning, suspect } from './expect.js';
import { measureRootLatencyMs } from './observe/reply.js';

/**
 * Fault: one node is slower than the others, but within the latency limits of the routes. A proxy in front of it delays every request. The
 * proof times `GET /` through the proxy and on the node's own port; half of the delay suffices, to allow for noise.
 */
export const nodeRespondsLate = defineFault({
  id: 'node-responds-late',
  title: 'a node responds much later than the others, within all limits',
  released: true,
  at: 'node',
  ranges: { ms: [230, 920] },
  // The diagnosis needs a second node to compare the latency with.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  standing: ({ lab, place: target, drawn }) => addNodeProxy(lab, target, { kind: 'delay', ms: Math.round(drawn('ms')) }),
  undo: ({ lab, place: target }, edge) => removeNodeProxy(lab, target, edge),
  async prove({ lab, place: target, drawn }) {
    const { own, url } = lab.node(target);
    const [proxiedMs, directMs] = [await measureRootLatencyMs(url), await measureRootLatencyMs(`http://${own.host}:${own.port}`)];
    return {
      inForce: proxiedMs - directMs >= 0.5 * drawn('ms'),
      seen: `GET / takes ${proxiedMs} ms on the clients' port and ${directMs} ms on its own`,
    };
  },
  expect: (spec, target) => expectedWarning(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
