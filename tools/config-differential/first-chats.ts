import { send } from '../../packages/lab/src/support/send.js';

const CHAT_TIMEOUT_MS = 120_000;

/** Maps `start`, and each chat, to what a client sees. */
export type Outcomes = Readonly<Record<string, string>>;

export const REJECTED: Outcomes = { start: 'rejected' };

/** A fake provider names itself in its answer. A node also returns errors with the status 200. */
function outcomeOf(status: number, text: string): string {
  if (status !== 200) return `status ${status}`;
  const contents = [...text.matchAll(/"content": ?("(?:[^"\\]|\\.)*")/g)].map(([, quoted = '""']) => String(JSON.parse(quoted)));
  const answer = /hello from .*?(?= n=\d)/.exec(contents.join(''))?.[0];
  return answer === undefined || /"(aisbf_)?error": ?[t"{]/.test(text) ? 'an error with status 200' : answer.trim();
}

/** It has about 2,000 tokens, which is between the drawn limits of 1,000 and 4,096. */
const LONG_TEXT = 'one two red sea '.repeat(500);

/** Sends one chat to each route, then one stream, and last a long chat to the first route. */
export async function sendFirstChats(url: string, token: string, routes: readonly string[]): Promise<Outcomes> {
  const chats = [
    ...routes.map((model) => ({ kind: 'chat', model })),
    ...routes.map((model) => ({ kind: 'stream', model })),
    ...routes.slice(0, 1).map((model) => ({ kind: 'long', model })),
  ];
  const outcomes: Record<string, string> = { start: 'started' };
  for (const [index, { kind, model }] of chats.entries()) {
    const content = `Say hello, number ${index}.${kind === 'long' ? LONG_TEXT : ''}`;
    const json = { model, stream: kind === 'stream', max_tokens: 16, messages: [{ role: 'user', content }] };
    const reply = await send(`${url}/api/v1/chat/completions`, { token, json, timeoutMs: CHAT_TIMEOUT_MS }).catch(() => undefined);
    outcomes[`${kind} ${model}`] = reply === undefined ? 'no response' : outcomeOf(reply.status, reply.text);
  }
  return outcomes;
}
