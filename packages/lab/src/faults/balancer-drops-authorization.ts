import type { Lab } from '../lab.js';
import { tokenCheckPath } from '../ready.js';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

const HEADER = 'Authorization';

/** Returns the status that a valid global token gets on a path that requires authentication. */
async function statusWithValidToken(lab: Lab, url: string): Promise<number> {
  return (await send(`${url}${tokenCheckPath(lab)}`, { token: lab.internals.secrets.own })).status;
}

/**
 * Fault: the balancer strips the Authorization header. The lab's balancer has a switch for this. The proof checks that a valid token gets
 * 401 through the balancer, once for each upstream, and never directly from a node.
 */
export const balancerDropsAuthorization = defineFault({
  id: 'balancer-drops-authorization',
  title: 'the balancer does not pass the Authorization header on',
  released: true,
  at: 'none',
  async starting({ lab }) {
    lab.balancer.dropRequestHeader(HEADER);
    return undefined;
  },
  async undo({ lab }) {
    lab.balancer.dropRequestHeader(HEADER, false);
  },
  async prove({ lab }) {
    const directStatuses = await Promise.all(lab.nodes.map((node) => statusWithValidToken(lab, node.url)));
    const balancerStatuses: number[] = [];
    for (const _upstream of lab.balancer.upstreams.current()) balancerStatuses.push(await statusWithValidToken(lab, lab.balancer.url));
    return {
      inForce: !directStatuses.includes(401) && balancerStatuses.length > 0 && balancerStatuses.every((status) => status === 401),
      seen: `a valid token gets ${directStatuses.join(', ')} directly, ${balancerStatuses.join(', ')} through the balancer`,
    };
  },
  expect: () => expectedFinding(symptoms.tokenWorksHereNotThere, 'balancer', 'infrastructure', suspect.balancer),
});
