import type { Lab } from '../../lab.js';
import type { Reply } from '../../send.js';
import type { VariationProof } from '../variation.js';
import { clusterEntryAddress, sendAsApplication } from './application.js';

// A "proof" checks from outside that a variation (a healthy cluster setup) is active. Its `run` returns whether the variation is active
// (`inForce`) and what was observed (`seen`). The proofs here send requests to the "entry", the address of the balancer.

const REQUESTS_PER_NODE = 4;

/** Sends enough requests through the entry to reach every node several times, one after the other. */
async function sendSeries(lab: Lab): Promise<readonly Reply[]> {
  const labToken = lab.internals.secrets.own;
  const replies: Reply[] = [];
  while (replies.length < REQUESTS_PER_NODE * lab.nodes.length)
    replies.push(await sendAsApplication(clusterEntryAddress(lab), '/', { token: labToken }));
  return replies;
}

/**
 * Returns a proof about how the balancer spreads requests. The balancer names the serving node (the upstream) in a response header.
 * @param text describes the condition for the docs
 * @param holds receives the number of requests of each upstream that got any
 */
export function requestSpreadProof(text: string, holds: (counts: readonly number[], lab: Lab) => boolean): VariationProof {
  return {
    text: `of a series of requests ${text}`,
    async run({ lab }) {
      const header = lab.internals.cluster.current().entry.upstreamHeader ?? '';
      const names = (await sendSeries(lab)).map(({ headers }) => headers[header]);
      const counts = [...new Set(names)].map((name) => names.filter((other) => other === name).length);
      return { inForce: !names.includes(undefined) && holds(counts, lab), seen: `the upstreams were ${names.join(', ')}` };
    },
  };
}

export const oneNodeGetsAllRequests = requestSpreadProof('one node gets all', (counts) => counts.length === 1);
export const oneNodeGetsNoRequests = requestSpreadProof('one node gets none', (counts, { nodes }) => counts.length === nodes.length - 1);

/** Proves that a real balancer is the entry, by removing all nodes from the lab's own balancer. It suits balancers that add no known header. */
export const servesWithoutOwnBalancer: VariationProof = {
  text: "the entry serves while the lab's own balancer has no upstream",
  async run({ lab }) {
    const key = 'proof-of-variation';
    lab.balancer.upstreams.put(key, () => []);
    const replies = await sendSeries(lab).finally(() => lab.balancer.upstreams.drop(key));
    const statuses = replies.map(({ status }) => status);
    return { inForce: statuses.every((status) => status === 200), seen: `it returns ${statuses.join(', ')}` };
  },
};
