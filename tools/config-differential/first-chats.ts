import { send } from '../../packages/lab/src/send.js';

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

/** Sends one chat to each route, and then one stream. */
export async function sendFirstChats(url: string, token: string, routes: readonly string[]): Promise<Outcomes> {
  const outcomes: Record<string, string> = { start: 'started' };
  for (const stream of [false, true]) {
    for (const [index, model] of routes.entries()) {
      const json = { model, stream, max_tokens: 16, messages: [{ role: 'user', content: `Say hello, number ${index}.` }] };
      const reply = await send(`${url}/api/v1/chat/completions`, { token, json, timeoutMs: CHAT_TIMEOUT_MS }).catch(() => undefined);
      outcomes[`${stream ? 'stream' : 'chat'} ${model}`] = reply === undefined ? 'no response' : outcomeOf(reply.status, reply.text);
    }
  }
  return outcomes;
}
