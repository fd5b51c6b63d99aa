import { afterAll, describe, expect, test, vi } from 'vitest';
import { type UpstreamClient, upstreamClient } from '../../../packages/fake-aisbf/src/node/upstream-client.js';
import { hostProviders } from '../../../packages/fake-aisbf/src/standalone/hosted-providers.js';
import type { Behaviour } from '../../../packages/fake-aisbf/src/upstreams/behaviour.js';
import { startProvider } from '../../../packages/fake-aisbf/src/upstreams/provider-server.js';
import { ProviderState } from '../../../packages/fake-aisbf/src/upstreams/provider-state.js';

// The provider's server logs each stream that it was told to cut off.
const logged = vi.spyOn(console, 'error').mockReturnValue();
afterAll(() => logged.mockRestore());

/** Providers that run in the node's process must behave like providers behind a port. */

const behaviours: readonly Behaviour[] = [
  { kind: 'answer' },
  { kind: 'same-text', text: 'Yes' },
  { kind: 'status', status: 429, retryAfter: 7 },
  { kind: 'slow', ms: 10 },
  { kind: 'broken-json' },
  { kind: 'truncated-stream' },
  { kind: 'usage', totalTokens: 900 },
  { kind: 'refuse' },
];

/** Returns the result of one call as a node sees it, without timestamps. */
async function outcome(client: UpstreamClient, url: string, stream: boolean): Promise<unknown> {
  const body = { model: 'm1', stream, messages: [{ role: 'user', content: 'Hello' }] };
  const call = { provider: 'alpha', method: 'POST', url: `${url}/v1/chat/completions`, body, timeoutMs: 5000 } as const;
  const told = (text: string): string => text.replaceAll(/"created":\d+/g, '');
  try {
    if (!stream) {
      const { status, text, header } = await client.send(call);
      return { status, text: told(text), retryAfter: header('retry-after') };
    }
    const { status, body: pieces } = await client.open(call);
    // The network may merge chunks, so they are compared as one text.
    let seen = '';
    try {
      for await (const piece of pieces) seen += told(piece.toString('utf8'));
    } catch {
      return { status, seen, end: 'lost' };
    }
    return { status, seen };
  } catch (error) {
    return String(error);
  }
}

describe.each([false, true])('stream: %s', (stream) => {
  test.each(behaviours)('$kind', async (behaviour) => {
    const state = new ProviderState('alpha');
    const server = await startProvider(state);
    const network = upstreamClient();
    const hosted = hostProviders({ ids: ['alpha'], names: { routes: [], models: [] }, pause: async () => undefined, log: () => undefined });
    hosted.behave(behaviour);
    state.behave(behaviour);
    if (behaviour.kind === 'refuse') await server.refuse();
    const expected = await outcome(network, `http://127.0.0.1:${server.port}`, stream);
    expect(await outcome(hosted.client, 'https://alpha.invalid', stream)).toEqual(expected);
    await Promise.all([server.refuse(), network.close(), hosted.client.close()]);
  });
});

test('a call to a provider that hangs times out', async () => {
  const { client, behave } = hostProviders({
    ids: ['alpha'],
    names: { routes: [], models: [] },
    pause: async () => undefined,
    log: () => undefined,
  });
  behave({ kind: 'hang' });
  const call = { provider: 'alpha', method: 'POST', url: '/v1/chat/completions', body: {}, timeoutMs: 50 } as const;
  await expect(client.send(call)).rejects.toThrow('Request timed out.');
});
