import { request } from 'undici';
import type { Lab } from '../../../packages/lab/src/lab.js';

/** A client that knows an address and a token, and nothing of aisbf-check. */
export interface Client {
  readonly url: string;
  readonly token: string;
}

/** Sends one chat as an app does. Returns the status, and in `said` the upstream that responded or else the body. */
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

/** Returns the token of one of the lab's identities, by the name of its environment variable. */
export function tokenIn(lab: Lab, variable: string): string {
  const value = lab.env[variable];
  if (value === undefined) throw new Error(`Failed to read ${variable}: the lab gives no such variable. Please look at its cluster file.`);
  return value;
}
