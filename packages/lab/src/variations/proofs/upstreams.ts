import type { Lab } from '../../lab.js';
import type { Reply } from '../../send.js';
import type { VariationProof } from '../variation.js';
import { entryOf, sendAsApplication } from './application.js';

/** Sends 4 requests per node through the entry, one after the other. */
async function sendSeries(lab: Lab): Promise<readonly Reply[]> {
  const replies: Reply[] = [];
  while (replies.length < 4 * lab.nodes.length)
    replies.push(await sendAsApplication(entryOf(lab), '/', { token: lab.internals.secrets.own }));
  return replies;
}

/**
 * Returns a proof (a check that a variation is active) about how the balancer spreads requests. It counts the requests per upstream by the
 * balancer's response header and passes the counts to `holds`. `text` describes the condition for the docs.
 */
export function upstreamsGet(text: string, holds: (counts: readonly number[], lab: Lab) => boolean): VariationProof {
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

export const oneNodeGetsAllRequests = upstreamsGet('one node gets all', (counts) => counts.length === 1);
export const oneNodeGetsNoRequests = upstreamsGet('one node gets none', (counts, { nodes }) => counts.length === nodes.length - 1);

/** Proves that a real balancer is the entry, by emptying the lab's own. It is for balancers that add no recognisable header. */
export const servesWithoutOwnBalancer: VariationProof = {
  text: "the entry serves while the lab's own balancer has no upstream",
  async run({ lab }) {
    const key = 'proof-of-variation';
    lab.balancer.upstreams.put(key, () => []);
    const statuses = (await sendSeries(lab).finally(() => lab.balancer.upstreams.drop(key))).map(({ status }) => status);
    return { inForce: statuses.every((status) => status === 200), seen: `it returns ${statuses.join(', ')}` };
  },
};
