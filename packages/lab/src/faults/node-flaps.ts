import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { replyWithin } from './observe/reply.js';

const RESET_EVERY_NTH = 3;
const TIMEOUT_MS = 2000;

/**
 * Fault: every third new connection to a node is reset, while established connections keep working. The lab sets this on the TCP proxies
 * (`wires`) through which clients and the balancer reach the node. The proof loses exactly 2 of 6 connections there, while the node's own
 * port responds.
 */
export const nodeFlaps = defineFault({
  id: 'node-flaps',
  title: 'a node resets every third new connection',
  released: true,
  at: 'node',
  async started({ lab, place: target }) {
    const { client, balancer } = lab.node(target).wires;
    client.reset(RESET_EVERY_NTH);
    balancer.reset(RESET_EVERY_NTH);
  },
  async undo({ lab, place: target }) {
    const { client, balancer } = lab.node(target).wires;
    await Promise.all([client.revert(), balancer.revert()]);
  },
  async prove({ lab, place: target }) {
    const { own, url } = lab.node(target);
    const directReply = await replyWithin(`http://${own.host}:${own.port}/`, TIMEOUT_MS);
    let lost = 0;
    for (let attempt = 0; attempt < 2 * RESET_EVERY_NTH; attempt += 1)
      if ((await replyWithin(`${url}/`, TIMEOUT_MS)) === undefined) lost += 1;
    return {
      inForce: directReply?.status === 200 && lost === 2,
      seen: `${lost} of ${2 * RESET_EVERY_NTH} new connections are lost on the clients' port; its own port returns ${directReply?.status ?? 'nothing'}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
