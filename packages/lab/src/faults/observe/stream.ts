import { randomUUID } from 'node:crypto';
import { withoutMsw } from 'fake-aisbf/net';
import { Agent, request } from 'undici';
import type { Lab } from '../../model/lab.js';
import { labGlobalToken } from '../helpers/lab-access.js';
import { streamingProvider } from '../helpers/lab-providers.js';

const TIMEOUT_MS = 10_000;

function streamedModel(lab: Lab): string {
  const found = streamingProvider(lab.spec);
  if (found === undefined) throw new Error('Failed to request a stream: no provider of the lab streams. Please add one of the type kilo.');
  return `${found.id}/${found.model}`;
}

/** Requests a streamed chat with the lab's global token, and returns the chunks in which the body arrived. */
export async function streamFrom(lab: Lab, url: string): Promise<readonly string[]> {
  const dispatcher = new Agent({ pipelining: 0, connectTimeout: TIMEOUT_MS, headersTimeout: TIMEOUT_MS, bodyTimeout: TIMEOUT_MS });
  try {
    const response = await withoutMsw(() =>
      request(`${url}/api/v1/chat/completions`, {
        dispatcher,
        method: 'POST',
        headers: {
          'content-type': 'application/json',
          authorization: `Bearer ${labGlobalToken(lab)}`,
        },
        body: JSON.stringify({ model: streamedModel(lab), stream: true, messages: [{ role: 'user', content: `lab ${randomUUID()}` }] }),
      }),
    );
    const chunks: string[] = [];
    for await (const chunk of response.body) chunks.push(String(chunk));
    return chunks;
  } finally {
    await dispatcher.close();
  }
}

/** Requests a streamed chat and counts its chunks. */
export const countStreamChunks = async (lab: Lab, url: string): Promise<number> => (await streamFrom(lab, url)).length;

/** Requests a streamed chat and returns whether it reached its end marker. */
export const isStreamComplete = async (lab: Lab, url: string): Promise<boolean> => (await streamFrom(lab, url)).join('').includes('[DONE]');
