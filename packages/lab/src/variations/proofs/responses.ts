import { summarizeReply } from '../../faults/observe/chat.js';
import type { Lab } from '../../lab.js';
import type { Reply, SendOptions } from '../../send.js';
import type { VariationProof } from '../variation.js';
import { type Address, CHAT_PATH, clusterEntryAddress, sendAsApplication, uniqueChatBody } from './application.js';

const MAX_QUOTED_CHARACTERS = 600;
const EXTRA_REQUESTS = 10;

const labTokenOf = (lab: Lab): string => lab.internals.secrets.own;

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

function responseProof(where: string, addressesOf: (lab: Lab) => readonly Address[], exchange: RequestAndResponse): VariationProof {
  const { path, headers = {}, withoutToken, status, contains = '' } = exchange;
  const headerPhrases = Object.entries(headers).map(([name, value]) => ` with \`${name}: ${value}\``);
  const tokenPhrase = withoutToken ? ' without a token' : '';
  const contentPhrase = contains === '' ? '' : ` and \`${contains}\``;
  return {
    // The docs show this description.
    text: `\`GET ${path}\`${headerPhrases.join('')}${tokenPhrase} gets ${status}${contentPhrase} ${where}`,
    async run({ lab }) {
      const request = { headers, ...(withoutToken ? {} : { token: labTokenOf(lab) }) };
      const replies = await Promise.all(addressesOf(lab).map((address) => sendAsApplication(address, path, request)));
      return {
        inForce: replies.every((reply) => reply.status === status && headersAndBody(reply).includes(contains)),
        seen: replies.map(summarizeReply).join('; '),
      };
    },
  };
}

export const entryResponds = (exchange: RequestAndResponse): VariationProof =>
  responseProof('at the entry', (lab) => [clusterEntryAddress(lab)], exchange);

export const nodesRespond = (exchange: RequestAndResponse): VariationProof =>
  responseProof('at every node', (lab) => lab.internals.cluster.current().nodes, exchange);

/** `text` describes the pattern for the docs. */
export function chatResponseMatches(text: string, pattern: RegExp, { provider = 'beta', stream = false } = {}): VariationProof {
  return {
    text: `a ${stream ? 'stream' : 'chat'} through a node has ${text}`,
    async run({ lab }) {
      const json = { ...uniqueChatBody(`${provider}/chat-model`), stream };
      const reply = await sendAsApplication(clusterEntryAddress(lab), CHAT_PATH, { token: labTokenOf(lab), json });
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
export function rejectsBeyondLimit(status: number, requestName: string, path: string, request: SendOptions = {}): VariationProof {
  return {
    text: `${requestName} beyond the limit get ${status}`,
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
