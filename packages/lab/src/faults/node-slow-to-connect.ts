import { defineFault } from './define-fault.js';
import { putBeforeNode, takeFromNode } from './edges.js';
import { expected, suspect } from './expect.js';
import { rootMs } from './observe/reply.js';

/** The first response on each connection is late, as where a server looks up the names of its clients. */
export const nodeSlowToConnect = defineFault({
  id: 'node-slow-to-connect',
  title: 'a node keeps the first request on each new connection waiting',
  released: true,
  at: 'node',
  waits: true,
  ranges: { ms: [1300, 5200] },
  // With one node nothing tells how quick it should be.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  standing: ({ lab, place: target, drawn }) => putBeforeNode(lab, target, { kind: 'delay', ms: Math.round(drawn('ms')), onlyFirst: true }),
  undo: ({ lab, place: target }, edge) => takeFromNode(lab, target, edge),
  async prove({ lab, place: target, drawn }) {
    const { own, url } = lab.node(target);
    const [far, near] = [await rootMs(url), await rootMs(`http://${own.host}:${own.port}`)];
    return { inForce: far - near >= 0.5 * drawn('ms'), seen: `GET / takes ${far} ms on the clients' port and ${near} ms on its own` };
  },
  expect: (spec, target) => expected(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
