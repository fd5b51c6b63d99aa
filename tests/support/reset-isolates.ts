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

  async function expectSharedCooldown(): Promise<void> {
    for (let call = 0; call < 3; call += 1) await failOnce('aisbf-1');
    expect(await chat('aisbf-2')).toBe(503);
  }

  test('after redis-down and a reset, the nodes share cooldowns again', async () => {
    const lab = getLab();
    // A released node connects to Redis at its first chat, and a fake one at its start.
    if (lab.nodeKind === 'real') await lab.node('aisbf-2').restart();
    await lab.inject('redis-down');
    if (lab.nodeKind === 'fake') await lab.node('aisbf-2').restart();
    expect(await chat('aisbf-2')).toBe(200);
    using otherStart = vi.spyOn(lab.node('aisbf-1'), 'start');
    await lab.reset();
    expect(otherStart).not.toHaveBeenCalled();

    using secondStart = vi.spyOn(lab.node('aisbf-2'), 'start');
    await lab.reset();
    expect(secondStart).not.toHaveBeenCalled();
    await expectSharedCooldown();
    await lab.reset();
  });

  test('a reset returns a node to MySQL that started while MySQL was down, and a revert does not', async () => {
    const lab = getLab();
    const { baseURL, apiKey } = lab.clientOptions('alice', { on: 'aisbf-2' });
    const userStatus = async () => (await send(`${baseURL}/models`, { token: apiKey })).status;
    await lab.inject('mysql-down');
    await lab.node('aisbf-2').restart();
    await lab.revert();
    expect(await userStatus()).toBe(403);
    await lab.reset();
    expect(await userStatus()).toBe(200);
  });

  test.for(['redis-down', 'mysql-down', 'node-fell-back-to-sqlite', 'cache-left-at-sqlite'] as const)(
    'a reset restarts no node if none is left on a local store after %s',
    async (id) => {
      const lab = getLab();
      await lab.inject(id);
      await lab.revert();
      using start = vi.spyOn(lab.node('aisbf-2'), 'start');
      await lab.reset();
      expect(start).not.toHaveBeenCalled();
    },
  );

  async function failBeta(): Promise<void> {
    await getLab().upstreams.behave('beta', { kind: 'status', status: 500 });
    for (let call = 0; call < 2; call += 1) await chat('aisbf-1');
    expect([await chat('aisbf-1'), await chat('aisbf-2')]).toEqual([503, 503]);
  }

  test('a reset ends a cooldown without a restart, also on a frozen node', async () => {
    const lab = getLab();
    await failBeta();
    await lab.node('aisbf-2').freeze();
    using firstStart = vi.spyOn(lab.node('aisbf-1'), 'start');
    using secondStart = vi.spyOn(lab.node('aisbf-2'), 'start');
    await lab.reset();
    expect([await chat('aisbf-1'), await chat('aisbf-2')]).toEqual([200, 200]);
    expect(firstStart).not.toHaveBeenCalled();
    expect(secondStart).not.toHaveBeenCalled();
  });

  test('a reset ends a chat that waits at a frozen node, although its client has left', async () => {
    const lab = getLab();
    const node = lab.node('aisbf-2');
    const { baseURL, apiKey } = lab.clientOptions('ops', { on: node.id });
    await node.freeze();
    const client = new AbortController();
    const body = JSON.stringify({ model: 'beta/chat-model', messages: [{ role: 'user', content: randomUUID() }] });
    const headers = { authorization: `Bearer ${apiKey}`, 'content-type': 'application/json' };
    const sent = fetch(`${baseURL}/chat/completions`, { method: 'POST', headers, body, signal: client.signal });
    await expect.poll(() => node.wires.client.openPosts.count, { timeout: 30_000 }).toBe(1);
    client.abort();
    await expect(sent).rejects.toThrow('aborted');
    await lab.reset();
    expect(await chat(node.id)).toBe(200);
    expect((await lab.upstreams.requests('beta')).filter(({ model }) => model === 'chat-model')).toHaveLength(1);
  });

  test('a reset clears the count of failures, also if no fault was injected', async () => {
    await failOnce('aisbf-2');
    await failOnce('aisbf-2');
    await getLab().reset();
    await failOnce('aisbf-2');
    expect(await chat('aisbf-2')).toBe(200);
  });
}
