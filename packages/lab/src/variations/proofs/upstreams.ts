import type { Lab } from '../../lab.js';
import type { Reply } from '../../send.js';
import type { VariationProof } from '../variation.js';
import { entryOf, sendAsApplication } from './application.js';

/** Four for each node, one after the other. */
async function series(lab: Lab): Promise<readonly Reply[]> {
  const replies: Reply[] = [];
  while (replies.length < 4 * lab.nodes.length)
    replies.push(await sendAsApplication(entryOf(lab), '/', { token: lab.internals.secrets.own }));
  return replies;
}

/** Holds how many requests of a series each upstream got, by the balancer's header, against a condition. */
export function upstreamsGet(text: string, holds: (counts: readonly number[], lab: Lab) => boolean): VariationProof {
  return {
    text: `of a series of requests ${text}`,
    async run({ lab }) {
      const header = lab.internals.cluster.current().entry.upstreamHeader ?? '';
      const names = (await series(lab)).map(({ headers }) => headers[header]);
      const counts = [...new Set(names)].map((name) => names.filter((one) => one === name).length);
      return { inForce: !names.includes(undefined) && holds(counts, lab), seen: `the upstreams were ${names.join(', ')}` };
    },
  };
}

export const oneGetsAll = upstreamsGet('one node gets all', (counts) => counts.length === 1);
export const oneGetsNone = upstreamsGet('one node gets none', (counts, { nodes }) => counts.length === nodes.length - 1);

/** For balancers that leave no mark on a response. */
export const servesWithoutOwnBalancer: VariationProof = {
  text: "the entry serves while the lab's own balancer has no upstream",
  async run({ lab }) {
    const key = 'proof-of-variation';
    lab.balancer.upstreams.put(key, () => []);
    const statuses = (await series(lab).finally(() => lab.balancer.upstreams.drop(key))).map(({ status }) => status);
    return { inForce: statuses.every((status) => status === 200), seen: `it returns ${statuses.join(', ')}` };
  },
};
