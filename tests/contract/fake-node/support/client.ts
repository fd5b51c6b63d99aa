import type { FakeAisbf } from '../../../../packages/fake-aisbf/src/index.js';

export interface Chat {
  readonly content?: string;
  readonly stream?: boolean;
  /** The default is the global token. */
  readonly token?: string;
  readonly path?: string;
}

/** Sends a completion as any client does. */
export function chat(node: FakeAisbf, model: string, { content = 'Hello', stream = false, token, path = '/api/v1' }: Chat = {}) {
  return fetch(`${node.url}${path}/chat/completions`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token ?? node.globalToken}`, 'content-type': 'application/json' },
    body: JSON.stringify({ model, stream, messages: [{ role: 'user', content }] }),
  });
}

/** Status and body of a response. */
export async function read(response: Promise<Response>): Promise<{ readonly status: number; readonly json: unknown }> {
  const { status, ...rest } = await response.then(async (got) => ({ status: got.status, json: await got.json() }));
  return { status, ...rest };
}

/** Returns the expected shape of a completion with this content. */
export const completionWith = (content: unknown) => ({ status: 200, json: { choices: [{ message: { role: 'assistant', content } }] } });
