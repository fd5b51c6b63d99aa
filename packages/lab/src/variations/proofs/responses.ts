import { labGlobalToken } from '../../faults/helpers/lab-access.js';
import { summarizeReply } from '../../faults/observe/chat.js';
import type { Lab } from '../../model/lab.js';
import type { Reply, SendOptions } from '../../support/send.js';
import type { VariationProof } from '../variation.js';
import { type Address, CHAT_PATH, clusterEntryAddress, sendAsApplication, uniqueChatBody } from './application.js';

const MAX_QUOTED_CHARACTERS = 600;
const EXTRA_REQUESTS = 10;

interface RequestAndResponse {
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly withoutToken?: true;
  readonly status: number;
  /** Text that must occur in the body or in a header line (`name: value`). */
  readonly contains?: string;
}

const headersAndBody = ({ headers, text }: Reply): string =>
  [...Object.entries(headers).map(([name, value]) => `${name}: ${value}`), text].join('\n');

function responseProof(addressesOf: (lab: Lab) => readonly Address[], exchange: RequestAndResponse): VariationProof {
  const { path, headers = {}, withoutToken, status, contains = '' } = exchange;
  return {
    async run({ lab }) {
      const request = { headers, ...(withoutToken ? {} : { token: labGlobalToken(lab) }) };
      const replies = await Promise.all(addressesOf(lab).map((address) => sendAsApplication(address, path, request)));
      return {
        inForce: replies.every((reply) => reply.status === status && headersAndBody(reply).includes(contains)),
        seen: replies.map(summarizeReply).join('; '),
      };
    },
  };
}

export const entryResponds = (exchange: RequestAndResponse): VariationProof => responseProof((lab) => [clusterEntryAddress(lab)], exchange);

export const nodesRespond = (exchange: RequestAndResponse): VariationProof =>
  responseProof((lab) => lab.internals.cluster.current().nodes, exchange);

export function chatResponseMatches(pattern: RegExp, { provider = 'beta', stream = false } = {}): VariationProof {
  return {
    async run({ lab }) {
      const json = { ...uniqueChatBody(`${provider}/chat-model`), stream };
      const reply = await sendAsApplication(clusterEntryAddress(lab), CHAT_PATH, { token: labGlobalToken(lab), json });
      return {
        inForce: reply.status === 200 && pattern.test(reply.text),
        seen: `${reply.status} ${reply.text.slice(0, MAX_QUOTED_CHARACTERS)}`,
      };
    },
  };
}

/**
 * Returns a proof that requests beyond the variation's `limit` get `status`. They are sent concurrently, so that even a slow machine
 * exceeds a rate limit.
 */
export function rejectsBeyondLimit(status: number, path: string, request: SendOptions = {}): VariationProof {
  return {
    async run({ lab, chosenValue }) {
      const sendOne = () => sendAsApplication(clusterEntryAddress(lab), path, request);
      const burstSize = 2 * chosenValue('limit') + EXTRA_REQUESTS;
      const burstReplies = await Promise.all(Array.from({ length: burstSize }, sendOne));
      // A limit that counts errors may act only on a request that follows the burst.
      const replies = [...burstReplies, await sendOne()];
      const rejected = replies.filter((reply) => reply.status === status).length;
      return { inForce: rejected > 0 && rejected < replies.length, seen: `${rejected} of ${replies.length} get ${status}` };
    },
  };
}
