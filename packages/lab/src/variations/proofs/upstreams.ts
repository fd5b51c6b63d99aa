import type { Lab } from '../../model/lab.js';
import type { Reply } from '../../support/send.js';
import type { VariationProof } from '../variation.js';
import { clusterEntryAddress, sendAsApplication } from './application.js';

const REQUESTS_PER_NODE = 4;

/** Sends enough requests through the balancer to reach every node several times, one after the other. */
async function sendSampleRequests(lab: Lab): Promise<readonly Reply[]> {
  const labToken = lab.internals.secrets.own;
  const replies: Reply[] = [];
  while (replies.length < REQUESTS_PER_NODE * lab.nodes.length)
    replies.push(await sendAsApplication(clusterEntryAddress(lab), '/', { token: labToken }));
  return replies;
}

/** @param holds tests the request counts. It gets one count for each upstream that served a request. */
export function requestSpreadProof(holds: (counts: readonly number[], lab: Lab) => boolean): VariationProof {
  return {
    async run({ lab }) {
      const header = lab.internals.cluster.current().entry.upstreamHeader ?? '';
      const names = (await sendSampleRequests(lab)).map(({ headers }) => headers[header]);
      const counts = [...new Set(names)].map((name) => names.filter((other) => other === name).length);
      return { inForce: !names.includes(undefined) && holds(counts, lab), seen: `the upstreams were ${names.join(', ')}` };
    },
  };
}

export const oneNodeGetsAllRequests = requestSpreadProof((counts) => counts.length === 1);
export const oneNodeGetsNoRequests = requestSpreadProof((counts, { nodes }) => counts.length === nodes.length - 1);

/**
 * Proves that a real balancer has replaced the lab's own balancer: requests still succeed while the lab's balancer has no nodes. Use this
 * proof for a balancer that cannot be recognised by a response header.
 */
export const servesWithoutOwnBalancer: VariationProof = {
  async run({ lab }) {
    const editKey = 'proof-of-variation';
    lab.balancer.upstreams.put(editKey, () => []);
    const replies = await sendSampleRequests(lab).finally(() => lab.balancer.upstreams.drop(editKey));
    const statuses = replies.map(({ status }) => status);
    return { inForce: statuses.every((status) => status === 200), seen: `it returns ${statuses.join(', ')}` };
  },
};
