import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { replyWithin } from './observe/reply.js';
import { listens } from './observe/tcp.js';

const TIMEOUT_MS = 1000;
/** After it is thawed, a node first works through the requests that queued up. The revert waits this long for it. */
const CATCH_UP_MS = 30_000;

const rootUrl = ({ host, port }: { readonly host: string; readonly port: number }): string => `http://${host}:${port}/`;

/**
 * Fault: a node hangs. The lab freezes its process, so the kernel still accepts connections for it. The proof shows that the node's own
 * port is open and that `GET /` times out.
 */
export const nodeHangs = defineFault({
  id: 'node-hangs',
  title: 'a node accepts connections and never responds',
  released: true,
  at: 'node',
  waits: true,
  async started({ lab, place: target }) {
    await lab.node(target).freeze();
  },
  async undo({ lab, place: target }) {
    const node = lab.node(target);
    await node.thaw();
    await replyWithin(rootUrl(node.own), CATCH_UP_MS);
  },
  async prove({ lab, place: target }) {
    const { own } = lab.node(target);
    const isOpen = await listens(own);
    const reply = await replyWithin(rootUrl(own), TIMEOUT_MS);
    return {
      inForce: isOpen && reply === undefined,
      seen: `its own port is ${isOpen ? 'open' : 'closed'}; GET / gets ${reply === undefined ? `no response within ${TIMEOUT_MS} ms` : reply.status}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
