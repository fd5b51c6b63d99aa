import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { startFakeAisbf } from '../../../packages/fake-aisbf/src/index.js';
import { portOf } from '../../../packages/fake-aisbf/src/net/port-hold.js';
import { chat, completionWith, read } from './support/client.js';

describe('a node with default options', () => {
  test('completes a chat for every model that it lists, for a global token and for a user', async () => {
    await using node = await startFakeAisbf();
    expect(node.models).toEqual(['alpha/chat-model', 'beta/chat-model', 'rotation/chat', 'autoselect/auto']);
    for (const model of node.models) {
      expect(await read(chat(node, model, { content: model }))).toMatchObject(
        completionWith(expect.stringMatching(/^hello from (alpha|beta) /)),
      );
    }
    const { name, token, models } = node.user;
    expect(models).toEqual(['user-provider/personal']);
    expect(await read(chat(node, 'user-provider/personal', { token, path: `/api/u/${name}` }))).toMatchObject(
      completionWith(expect.stringMatching(/^hello from personal /)),
    );
  });

  test('streams', async () => {
    await using node = await startFakeAisbf();
    const response = await chat(node, 'rotation/chat', { stream: true, content: 'repeat after me one' });
    expect(response.headers.get('content-type')).toContain('text/event-stream');
    const lines = (await response.text()).split('\n\n').filter((line) => line !== '');
    expect(lines[0]).toContain('"delta": {"role": "assistant", "content": "one"}');
    expect(lines.at(-1)).toBe('data: [DONE]');
  });

  test('rejects callers with the error messages of AISBF', async () => {
    await using node = await startFakeAisbf();
    expect(await read(fetch(`${node.url}/health`))).toEqual({ status: 401, json: { error: 'Missing or invalid Authorization header.' } });
    expect(await read(chat(node, 'rotation/chat', { token: 'wrong' }))).toEqual({
      status: 403,
      json: { error: 'Invalid authentication token' },
    });
    expect(await read(chat(node, 'rotation/chat', { token: node.user.token }))).toEqual({
      status: 403,
      json: { error: 'User tokens cannot access global endpoints.' },
    });
  });

  test('serves a repeated request from its cache, unless the cache is off', async () => {
    await using cached = await startFakeAisbf();
    const first = await read(chat(cached, 'rotation/chat'));
    expect(await read(chat(cached, 'rotation/chat'))).toEqual(first);
    expect(cached.requests()).toHaveLength(1);
    await using direct = await startFakeAisbf({ responseCache: false });
    for (const _ of [1, 2]) await chat(direct, 'rotation/chat');
    expect(direct.requests()).toHaveLength(2);
  });

  test('shows what providers received', async () => {
    await using node = await startFakeAisbf();
    await chat(node, 'beta/chat-model', { content: 'What is the time?' });
    expect(node.requests()).toEqual([
      {
        provider: 'beta',
        path: '/v1/chat/completions',
        body: { model: 'chat-model', messages: [{ role: 'user', content: 'What is the time?' }], temperature: 1, stream: false },
      },
    ]);
  });
});

describe('failures', () => {
  test('a rotation fails over if one provider fails', async () => {
    await using node = await startFakeAisbf();
    node.behave({ kind: 'status', status: 500 }, 'alpha');
    expect(await read(chat(node, 'rotation/chat'))).toMatchObject(completionWith(expect.stringMatching(/^hello from beta /)));
  });

  test('if every provider fails, a rotation returns 429 and a provider 503 until the cooldown ends', async () => {
    await using node = await startFakeAisbf({ cooldownSeconds: 2 });
    node.behave({ kind: 'status', status: 500 });
    expect(await read(chat(node, 'rotation/chat'))).toMatchObject({ status: 429, json: { aisbf_error: true, rotation_id: 'chat' } });
    node.behave({ kind: 'answer' });
    expect(await read(chat(node, 'alpha/chat-model'))).toEqual({ status: 503, json: { detail: 'Provider temporarily unavailable' } });
    await expect.poll(async () => (await chat(node, 'alpha/chat-model')).status, { interval: 200 }).toBe(200);
  });

  test('a client over the rate limit gets 429', async () => {
    await using node = await startFakeAisbf({ requestsPerMinute: 1 });
    expect((await chat(node, 'rotation/chat')).status).toBe(200);
    const second = await chat(node, 'rotation/chat');
    expect(second.headers.get('retry-after')).toMatch(/^\d+$/);
    expect({ status: second.status, json: await second.json() }).toMatchObject({ status: 429, json: { error: 'Too many requests' } });
  });

  test('a provider can return a fixed text, a malformed response or a truncated stream', async () => {
    await using node = await startFakeAisbf({ responseCache: false });
    node.behave({ kind: 'same-text', text: '{"ok":true}' });
    expect(await read(chat(node, 'alpha/chat-model'))).toMatchObject(completionWith('{"ok":true}'));
    node.behave({ kind: 'truncated-stream' });
    const stream = await (await chat(node, 'alpha/chat-model', { stream: true })).text();
    expect(stream).toMatch(/data: \{"error": "peer closed connection[^\n]*\n\n$/);
    node.behave({ kind: 'broken-json' }, 'beta');
    expect((await chat(node, 'beta/chat-model')).status).toBe(500);
  });

  test('an unknown provider is rejected with the list of providers', async () => {
    await using node = await startFakeAisbf();
    expect(() => node.behave({ kind: 'hang' }, 'gamma')).toThrow('Please use one of alpha, beta, personal.');
  });
});

describe('configuration', () => {
  test('adds the models that the client names', async () => {
    await using node = await startFakeAisbf({ models: ['rotation/support', 'openai/gpt-5', 'autoselect/coding'] });
    for (const model of ['rotation/support', 'openai/gpt-5', 'autoselect/coding']) {
      expect(node.models).toContain(model);
      expect((await chat(node, model, { content: model })).status).toBe(200);
    }
    await expect(startFakeAisbf({ models: ['gpt-5'] })).rejects.toThrow('Failed to add the model gpt-5: it has no slash.');
  });

  test('behaves like the chosen release', async () => {
    const passed = async (release: string): Promise<number> => {
      await using node = await startFakeAisbf({ release });
      node.behave({ kind: 'status', status: 429 });
      return (await chat(node, 'alpha/chat-model')).status;
    };
    expect([await passed('0.99.87'), await passed('0.99.92')]).toEqual([500, 429]);
    await expect(startFakeAisbf({ release: 'latest' })).rejects.toThrow('Please write it as 0.99.87.');
  });

  test('the documented contract has an open /health', async () => {
    await using node = await startFakeAisbf({ contract: 'playbook' });
    expect(await read(fetch(`${node.url}/health`))).toEqual({ status: 200, json: { status: 'ok' } });
    expect((await chat(node, 'rotation:chat')).status).toBe(200);
  });

  test('reads the home folder of an installation without changing it', async () => {
    const home = await mkdtemp(join(tmpdir(), 'fake-aisbf-home-'));
    try {
      const write = (name: string, content: unknown) => writeFile(join(home, '.aisbf', `${name}.json`), JSON.stringify(content));
      await expect(startFakeAisbf({ home })).rejects.toThrow('it has no folder .aisbf. Please name the folder above it.');
      await mkdir(join(home, '.aisbf'));
      const provider = { id: 'real', name: 'Real', type: 'kilo', endpoint: 'https://api.example.com/v1', api_key_required: false };
      await write('aisbf', {
        auth: { enabled: true, tokens: ['own-token'] },
        database: { type: 'mysql', mysql_host: 'db.invalid', mysql_user: 'aisbf', mysql_database: 'aisbf' },
        cache: { type: 'redis', redis_host: 'redis.invalid' },
      });
      await write('providers', { providers: { real: { ...provider, models: [{ name: 'large' }] } } });
      await using node = await startFakeAisbf({ home });
      expect(node.models).toEqual(['real/large']);
      expect(await read(chat(node, 'real/large', { token: 'own-token' }))).toMatchObject(completionWith('hello from real n=1 model=large'));
      expect(await readdir(home, { recursive: true })).toEqual(['.aisbf', '.aisbf/aisbf.json', '.aisbf/providers.json']);
      await write('providers', { providers: { real: { id: 'real' } } });
      await expect(startFakeAisbf({ home })).rejects.toThrow(
        /^Failed to read the configuration in .*providers\.real\.name.*Please repair it\.$/s,
      );
      await expect(startFakeAisbf({ home, models: ['rotation/one'] })).rejects.toThrow('Please set either home or models.');
    } finally {
      await rm(home, { recursive: true, force: true });
    }
  });

  test('a port that is in use is named', async () => {
    const other = createServer().listen(0, '127.0.0.1');
    await once(other, 'listening');
    const port = portOf(other.address());
    await expect(startFakeAisbf({ port })).rejects.toThrow(
      new RegExp(`^Failed to listen on port ${port}: .*Please choose another port\\.$`),
    );
    other.close();
  });
});

describe('stopping a node', () => {
  test('does not wait for a provider that hangs', async () => {
    const lines: string[] = [];
    const node = await startFakeAisbf({ log: (line) => void lines.push(line) });
    node.behave({ kind: 'hang' });
    const waiting = chat(node, 'rotation/chat').then(
      () => 'responded',
      () => 'closed',
    );
    await expect.poll(() => node.requests().length).toBe(1);
    await Promise.all([node.stop(), node.stop()]);
    expect(await waiting).toBe('closed');
    await expect(fetch(node.url)).rejects.toThrow();
    // The node does not go on to the next provider.
    await sleep(100);
    expect(lines).toEqual([expect.stringMatching(/^alpha receives /)]);
  });

  test('leaves the globals of the process alone', async () => {
    const before = [globalThis.Request, globalThis.Response, globalThis.fetch];
    await using node = await startFakeAisbf();
    await chat(node, 'rotation/chat');
    expect([globalThis.Request, globalThis.Response, globalThis.fetch]).toEqual(before);
  });
});
