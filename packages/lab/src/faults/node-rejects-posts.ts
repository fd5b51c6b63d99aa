import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { addNodeProxy, removeNodeProxy } from './edges.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

const METHOD = 'POST';

/**
 * Fault: a proxy in front of one node rejects POST requests, as in a maintenance mode. The proof shows that a POST gets 503 through the
 * proxy but not on the node's own port, and that GET still works.
 */
export const nodeRejectsPosts = defineFault({
  id: 'node-rejects-posts',
  title: 'a proxy in front of one node rejects every POST request',
  released: true,
  at: 'node',
  // With only 1 node, this would look like a fault of the whole cluster.
  targets: ({ nodes }) => (nodes.length < 2 ? [] : nodes.map(({ id }) => id)),
  standing: ({ lab, place: target }) => addNodeProxy(lab, target, { kind: 'reject', status: 503, method: METHOD }),
  undo: ({ lab, place: target }, edge) => removeNodeProxy(lab, target, edge),
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const post = async (base: string): Promise<number> => (await send(`${base}/dashboard/login`, { form: {} })).status;
    const [proxiedStatus, directStatus, getStatus] = [
      await post(url),
      await post(`http://${own.host}:${own.port}`),
      (await send(`${url}/`)).status,
    ];
    return {
      inForce: proxiedStatus === 503 && directStatus !== 503 && getStatus === 200,
      seen: `a POST gets ${proxiedStatus} on the clients' port and ${directStatus} on its own; GET / gets ${getStatus}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
