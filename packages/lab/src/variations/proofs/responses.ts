import { inShort } from '../../faults/observe/chat.js';
import type { Lab } from '../../lab.js';
import type { Reply, Send } from '../../send.js';
import type { VariationProof } from '../variation.js';
import { type Address, CHAT_PATH, entryOf, newChat, sendAsApplication } from './application.js';

/** A GET, and what its response must have. */
interface Exchange {
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly withoutToken?: true;
  readonly status: number;
  /** In a header line, as `name: value`, or in the body. */
  readonly has?: string;
}

const wholeText = ({ headers, text }: Reply): string =>
  [...Object.entries(headers).map(([name, value]) => `${name}: ${value}`), text].join('\n');

function responds(where: string, addressesOf: (lab: Lab) => readonly Address[], exchange: Exchange): VariationProof {
  const { path, headers = {}, withoutToken, status, has = '' } = exchange;
  const sent = Object.entries(headers).map(([name, value]) => ` with \`${name}: ${value}\``);
  return {
    text: `\`GET ${path}\`${sent.join('')}${withoutToken ? ' without a token' : ''} gets ${status}${has && ` and \`${has}\``} ${where}`,
    async run({ lab }) {
      const request = { headers, ...(withoutToken ? {} : { token: lab.internals.secrets.own }) };
      const replies = await Promise.all(addressesOf(lab).map((address) => sendAsApplication(address, path, request)));
      return {
        inForce: replies.every((reply) => reply.status === status && wholeText(reply).includes(has)),
        seen: replies.map(inShort).join('; '),
      };
    },
  };
}

export const entryResponds = (exchange: Exchange): VariationProof => responds('at the entry', (lab) => [entryOf(lab)], exchange);

export const nodesRespond = (exchange: Exchange): VariationProof =>
  responds('at every node', (lab) => lab.internals.cluster.current().nodes, exchange);

/** A chat through the entry, and so through a node, has this in its response. */
export function chatHas(text: string, pattern: RegExp, { provider = 'beta', stream = false } = {}): VariationProof {
  return {
    text: `a ${stream ? 'stream' : 'chat'} through a node has ${text}`,
    async run({ lab }) {
      const json = { ...newChat(`${provider}/chat-model`), stream };
      const reply = await sendAsApplication(entryOf(lab), CHAT_PATH, { token: lab.internals.secrets.own, json });
      return { inForce: reply.status === 200 && pattern.test(reply.text), seen: `${reply.status} ${reply.text.slice(0, 600)}` };
    },
  };
}

/** Requests beyond the range `limit` get that status. They are sent at once, so that a slow machine exceeds a rate too. */
export function rejectsBeyondLimit(status: number, what: string, path: string, request: Send = {}): VariationProof {
  return {
    text: `${what} beyond the limit get ${status}`,
    async run({ lab, drawn }) {
      const once = () => sendAsApplication(entryOf(lab), path, request);
      const replies = [...(await Promise.all(Array.from({ length: 2 * drawn('limit') + 10 }, once))), await once()];
      const rejected = replies.filter((reply) => reply.status === status).length;
      return { inForce: rejected > 0 && rejected < replies.length, seen: `${rejected} of ${replies.length} get ${status}` };
    },
  };
}
