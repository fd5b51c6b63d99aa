import { tokenDoor } from '../ready.js';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { putBeforeNode, takeFromNode } from './edges.js';
import { expected, suspect, symptoms } from './expect.js';

/** A proxy on the node's machine takes the header away that tokens come in. */
export const nodeDropsAuthorization = defineFault({
  id: 'node-drops-authorization',
  title: 'a proxy in front of one node does not pass the Authorization header on',
  released: true,
  at: 'node',
  // With one node nothing tells it from all.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  standing: ({ lab, place: target }) => putBeforeNode(lab, target, { kind: 'drop', header: 'authorization' }),
  undo: ({ lab, place: target }, edge) => takeFromNode(lab, target, edge),
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const statusAt = async (base: string): Promise<number> =>
      (await send(`${base}${tokenDoor(lab)}`, { token: lab.internals.secrets.own })).status;
    const [far, near] = [await statusAt(url), await statusAt(`http://${own.host}:${own.port}`)];
    return { inForce: far === 401 && near !== 401, seen: `a good token gets ${far} on the clients' port and ${near} on its own` };
  },
  expect: (spec, target) => expected(symptoms.tokenHere, 'node', 'infrastructure', suspect.node(spec, target)),
});
