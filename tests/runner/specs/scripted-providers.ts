import { mapValues } from 'es-toolkit';
import { completion, type Reply, type Respond } from './scripted-cluster.js';

// The nodes of a scripted cluster get the providers east and west. Each rotation lists its members by falling weight,
// unless they take turns.

const MEMBERS = {
  alone: ['east/big'],
  'two-models': ['east/big', 'east/small'],
  'east-first': ['east/big', 'west/small'],
  'west-first': ['west/small', 'east/big'],
  turns: ['east/big', 'west/small'],
  'turns-of-models': ['east/big', 'east/small'],
};

const ROTATIONS = mapValues(MEMBERS, (members, id) => ({
  model_name: id,
  models: members.map((member, index) => ({
    provider_id: member.split('/')[0],
    name: member.split('/')[1],
    weight: id.startsWith('turns') ? 10 : 10 - index,
  })),
}));

export interface Chat {
  readonly node: string;
  readonly model: string;
  readonly prompt: string;
  readonly isBuiltIn: boolean;
}

/** Returns the node's reply to a chat, or undefined for a completion. */
export type Answer = (chat: Chat) => Reply | undefined;

export const respondWith =
  (answer: Answer): Respond =>
  ({ node, method, url, body }) => {
    if (method === 'GET') return { json: url === '/api/rotations' ? ROTATIONS : { status: 'ok' } };
    const { model, messages } = JSON.parse(String(body));
    const completed = completion({ content: 'ok' }, { id: crypto.randomUUID(), object: 'chat.completion', created: 1, model: 'm' });
    const prompt: string = messages[0].content;
    return answer({ node, model, prompt, isBuiltIn: prompt.startsWith('aisbf-check') }) ?? completed;
  };

/** A node passes on the error of a provider in this form. */
export const errorOf = (status: number, words: string): Reply => ({ status: 500, json: { detail: `Error code: ${status} - ${words}` } });

/** The first chat on each of these nodes fails. */
export function failingOnce(error: Reply, ...nodes: string[]): Answer {
  const pending = new Set(nodes);
  return ({ node }) => (pending.delete(node) ? error : undefined);
}

/** The spec has the name of its model. */
export const specOn = (model: string, keys = ''): string =>
  `- { name: "${model}", as: ops, chat: { model: "${model}", prompt: hi }, ${keys} }`;
