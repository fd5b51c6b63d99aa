import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { type Edges, putBeforeAll, takeFromAll } from './edges.js';
import { expected, suspect } from './expect.js';

/** A firewall in front of the whole cluster rejects what comes from this machine. */
export const firewallRejectsEveryone = defineFault<Edges>({
  id: 'firewall-rejects-everyone',
  title: 'a firewall in front of balancer and nodes rejects every request',
  released: true,
  at: 'none',
  isPossible: ({ nodes }) => nodes.length > 1,
  standing: ({ lab }) => putBeforeAll(lab, { kind: 'reject', status: 403 }),
  undo: ({ lab }, edges) => takeFromAll(lab, edges),
  async prove({ lab }) {
    const far = await Promise.all(lab.nodes.map(async ({ url }) => (await send(`${url}/`)).status));
    const near = await Promise.all(lab.nodes.map(async ({ own }) => (await send(`http://${own.host}:${own.port}/`)).status));
    return {
      inForce: far.every((status) => status === 403) && near.every((status) => status === 200),
      seen: `GET / gets ${far.join(', ')} on the clients' ports, and ${near.join(', ')} on the nodes' own`,
    };
  },
  expect: () => expected(null, 'network', 'infrastructure', suspect.everything),
});
