import type { Lab } from '../../model/lab.js';
import { send } from '../../support/send.js';

/** A request that gets no response is recorded with this made-up status, so that callers count it among the 5xx failures. */
const NO_RESPONSE_STATUS = 599;
const REQUESTS_PER_UPSTREAM = 2;

/** Sends `GET /` through the balancer until round-robin has reached every upstream twice. Returns the statuses in order. */
export async function sampleBalancerStatuses(lab: Lab): Promise<readonly number[]> {
  const statuses: number[] = [];
  for (let sent = 0; sent < REQUESTS_PER_UPSTREAM * lab.balancer.upstreams.current().length; sent += 1) {
    const response = send(`${lab.balancer.url}/`).then(({ status }) => status);
    // A request to a node that has just lost its network times out, until the kernel has dropped the node's cached address.
    statuses.push(await response.catch(() => NO_RESPONSE_STATUS));
  }
  return statuses;
}
