import { request } from 'undici';
import type { Lab } from '../../../packages/lab/src/lab.js';

/** A client that knows an address and a token, and nothing of aisbf-check. */
export interface Client {
  readonly url: string;
  readonly token: string;
}

/** One chat as an app sends it: the status, and which upstream's answer came back. */
export async function chat(
  { url, token }: Client,
  path: string,
  model: string,
  content: string,
): Promise<{ readonly status: number; readonly said: string }> {
  const response = await request(`${url}${path}/chat/completions`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ model, messages: [{ role: 'user', content }] }),
  });
  const text = await response.body.text();
  return { status: response.statusCode, said: /hello from ([\w-]+)/.exec(text)?.[1] ?? text };
}

/** The token of one of the lab's identities, by the variable that its cluster file names. */
export function tokenIn(lab: Lab, variable: string): string {
  const value = lab.env[variable];
  if (value === undefined) throw new Error(`Failed to read ${variable}: the lab gives no such variable. Please look at its cluster file.`);
  return value;
}
