import { randomUUID } from 'node:crypto';
import type { Lab } from 'aisbf-check-lab';
import { expect, test, vi } from 'vitest';
import { send } from '../../packages/lab/src/support/send.js';

/** Defines the tests of `lab.reset()`. The lab needs two nodes. */
export function resetIsolatesTests(getLab: () => Lab): void {
  async function post(on: string, path: string, body: object): Promise<number> {
    const { baseURL, apiKey } = getLab().clientOptions('ops', { on });
    const { status } = await send(`${baseURL}${path}`, { token: apiKey, json: { model: 'beta/chat-model', ...body } });
    return status;
  }
  const chat = (on: string) => post(on, '/chat/completions', { messages: [{ role: 'user', content: randomUUID() }] });
  // A node counts each embedding on this path as a failure, without calling the provider.
  const failOnce = async (on: string) => expect(await post(on, '/embeddings', { input: 'hello' })).toBe(500);

  test('a reset ends a cooldown that a node has read from Redis, although its key and the process that started it are gone', async () => {
    const lab = getLab();
    const failing = lab.node('aisbf-2');
    failing.setup.put('long cooldown', (setup) => {
      const beta = setup.providers['beta'] ?? expect.unreachable();
      return { ...setup, providers: { ...setup.providers, beta: { ...beta, default_error_cooldown: 300 } } };
    });
    await lab.inject('node-old-provider-key', { on: 'aisbf-2/beta' });
    for (let call = 0; call < 3; call += 1) await chat('aisbf-2');
    expect(await chat('aisbf-1')).toBe(503);
    await lab.revert();
    await lab.reset();
    expect(await chat('aisbf-1')).toBe(200);
  });

  test('a reset restarts no node if nothing has failed since the last one', async () => {
    const lab = getLab();
    using start = vi.spyOn(lab.node('aisbf-1'), 'start');
    expect(await chat('aisbf-1')).toBe(200);
    await lab.reset();
    expect(start).not.toHaveBeenCalled();
  });

  test('a reset clears the count of failures, also if no fault was injected', async () => {
    await failOnce('aisbf-2');
    await failOnce('aisbf-2');
    await getLab().reset();
    await failOnce('aisbf-2');
    expect(await chat('aisbf-2')).toBe(200);
  });
}
