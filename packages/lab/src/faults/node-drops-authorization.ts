import { tokenCheckPath } from '../ready.js';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { addNodeProxy, removeNodeProxy } from './edges.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

/**
 * Fault: a proxy in front of one node strips the Authorization header. The proof shows that a valid token gets 401 through the proxy, but
 * not on the node's own port, which bypasses it.
 */
export const nodeDropsAuthorization = defineFault({
  id: 'node-drops-authorization',
  title: 'a proxy in front of one node does not pass the Authorization header on',
  released: true,
  at: 'node',
  // With only 1 node, this would look like a fault of the whole cluster.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  standing: ({ lab, place: target }) => addNodeProxy(lab, target, { kind: 'drop', header: 'authorization' }),
  undo: ({ lab, place: target }, edge) => removeNodeProxy(lab, target, edge),
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const statusAt = async (base: string): Promise<number> =>
      (await send(`${base}${tokenCheckPath(lab)}`, { token: lab.internals.secrets.own })).status;
    const [proxiedStatus, directStatus] = [await statusAt(url), await statusAt(`http://${own.host}:${own.port}`)];
    return {
      inForce: proxiedStatus === 401 && directStatus !== 401,
      seen: `a valid token gets ${proxiedStatus} on the clients' port and ${directStatus} on its own`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.tokenWorksHereNotThere, 'node', 'infrastructure', suspect.node(spec, target)),
});
