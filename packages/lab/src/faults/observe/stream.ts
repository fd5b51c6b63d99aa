import { randomUUID } from 'node:crypto';
import { Agent, request } from 'undici';
import type { Lab } from '../../lab.js';

const TIMEOUT_MS = 10_000;

/** The provider that all kinds of nodes stream from. */
function streamedModel(lab: Lab): string {
  const found = lab.spec.providers.find(({ type }) => type === 'kilo');
  if (found === undefined) throw new Error('Failed to request a stream: the lab has no provider of type kilo. Please report this.');
  return `${found.id}/${found.model}`;
}

/** One streamed completion with the global token: the pieces in which its body came. */
export async function streamFrom(lab: Lab, url: string): Promise<readonly string[]> {
  const dispatcher = new Agent({ pipelining: 0, connectTimeout: TIMEOUT_MS, headersTimeout: TIMEOUT_MS, bodyTimeout: TIMEOUT_MS });
  try {
    const response = await request(`${url}/api/v1/chat/completions`, {
      dispatcher,
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        authorization: `Bearer ${lab.internals.secrets.own}`,
      },
      body: JSON.stringify({ model: streamedModel(lab), stream: true, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] }),
    });
    const pieces: string[] = [];
    for await (const piece of response.body) pieces.push(String(piece));
    return pieces;
  } finally {
    await dispatcher.close();
  }
}

/** In how many pieces the body of a streamed completion came. */
export const piecesOfStream = async (lab: Lab, url: string): Promise<number> => (await streamFrom(lab, url)).length;

/** Whether a streamed completion came to its end. */
export const isWholeStream = async (lab: Lab, url: string): Promise<boolean> => (await streamFrom(lab, url)).join('').includes('[DONE]');
