import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { type FakeAisbf, startFakeAisbf } from 'fake-aisbf';
import { mockAisbf } from 'fake-aisbf/msw';
import { setupServer } from 'msw/node';
import { describe, expect, onTestFinished, test } from 'vitest';
import { chatText } from '../../support/openai-client.js';

async function folderWith(files: Readonly<Record<string, unknown>>, subfolder = '.'): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'fake-aisbf-config-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await mkdir(join(folder, subfolder), { recursive: true });
  for (const [name, content] of Object.entries(files)) {
    await writeFile(join(folder, subfolder, `${name}.json`), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return folder;
}

const provider = (id: string, fields: object = {}) => ({
  id,
  name: id,
  type: 'kilo',
  endpoint: `https://me:PRIVATE@${id}.PRIVATE.invalid/PRIVATE/v1?key=PRIVATE`,
  api_key_required: true,
  api_key: 'PRIVATE',
  models: [{ name: 'large' }],
  ...fields,
});

const member = (id: string, weight: number) => ({ provider_id: id, api_key: 'PRIVATE', models: [{ name: 'large', weight }] });

const TEAM = {
  providers: {
    providers: {
      northwind: provider('northwind', { kilo_config: { credentials_file: '/PRIVATE' }, headers: { 'X-Auth': 'PRIVATE' } }),
      contoso: provider('contoso', { type: 'ollama' }),
    },
  },
  rotations: { rotations: { helpdesk: { model_name: 'helpdesk', providers: [member('northwind', 10), member('contoso', 5)] } } },
};

const SETTINGS = {
  auth: { enabled: true, tokens: ['PRIVATE'] },
  database: { type: 'mysql', mysql_host: 'PRIVATE.invalid', mysql_password: 'PRIVATE' },
  response_cache: { backend: 'redis', redis_host: 'PRIVATE.invalid' },
};

async function get(node: FakeAisbf, username: string | undefined, path: string): Promise<string> {
  const { baseURL, apiKey } = node.clientOptions(username);
  const response = await fetch(new URL(path, `${baseURL}/`), { headers: { authorization: `Bearer ${apiKey}` } });
  expect(response.status, path).toBe(200);
  return response.text();
}

describe('the option user', () => {
  test('adds an administrator, and alice stays a plain user', async () => {
    await using node = await startFakeAisbf({ user: 'helpbot' });
    expect(node.clientOptions('helpbot').baseURL).toBe(`${node.url}/api/u/helpbot`);
    expect(await chatText(node.clientOptions('helpbot'), 'rotation/chat')).toContain('hello from alpha');
    await expect(chatText(node.clientOptions('alice'), 'rotation/chat')).rejects.toMatchObject({ status: 400 });
    expect(await chatText(node.clientOptions('alice'), 'user-provider/personal')).toContain('hello from personal');
    expect(node.user.name).toBe('alice');
    expect(() => node.clientOptions('bob')).toThrow('the node has only alice and helpbot');
  });

  test.each(['alice', 'global', 'admin'])('may be %s', async (user) => {
    await using node = await startFakeAisbf({ user });
    expect(await chatText(node.clientOptions(user), 'rotation/chat')).toContain('hello from alpha');
  });

  test.each(['', 'api/u/helpbot'])('"%s" is refused', async (user) => {
    await expect(startFakeAisbf({ user })).rejects.toThrow('the option user is not a name for a path');
  });

  test('is refused if the files disable authentication', async () => {
    const config = await folderWith({ ...TEAM, aisbf: { auth: { enabled: false } } });
    await expect(startFakeAisbf({ config, user: 'helpbot' })).rejects.toThrow('Please set auth.enabled in aisbf.json, or omit user.');
  });
});

describe('the option config', () => {
  test.each(['.', '.aisbf'])('serves the routes of the files in %s', async (subfolder) => {
    await using node = await startFakeAisbf({ config: await folderWith(TEAM, subfolder), user: 'helpbot' });
    expect(node.models).toEqual(['northwind/large', 'contoso/large', 'rotation/helpdesk']);
    expect(await chatText(node.clientOptions('helpbot'), 'rotation/helpdesk')).toBe('hello from northwind n=1 model=large');
  });

  test('returns 500 for the listing of rotations, and for the one rotation that has a member without models', async () => {
    const rotations = { ...TEAM.rotations.rotations, short: { model_name: 'short', providers: [{ provider_id: 'northwind' }] } };
    await using node = await startFakeAisbf({ config: await folderWith({ ...TEAM, rotations: { rotations } }) });
    const headers = { authorization: `Bearer ${node.globalToken}` };
    const responses = await Promise.all(['', '/short', '/helpdesk'].map((end) => fetch(`${node.url}/api/rotations${end}`, { headers })));
    expect(responses.map(({ status }) => status)).toEqual([500, 500, 200]);
  });

  test('shows no secret and no address of the files, and accepts none of their tokens', async () => {
    const lines: string[] = [];
    const config = await folderWith({ ...TEAM, aisbf: SETTINGS });
    await using node = await startFakeAisbf({ config, user: 'helpbot', log: (line) => void lines.push(line) });
    await expect(chatText({ ...node.clientOptions(), apiKey: 'PRIVATE' }, 'rotation/helpdesk')).rejects.toMatchObject({ status: 403 });
    for (const path of ['providers', 'rotations', 'models']) {
      lines.push(await get(node, 'helpbot', path));
    }
    lines.push(await get(node, undefined, '/api/rotations'), await get(node, undefined, 'providers'));
    node.behave({ kind: 'refuse' });
    lines.push(await chatText(node.clientOptions('helpbot'), 'rotation/helpdesk').then(String, inspect));
    expect(lines.join('\n')).toContain('https://provider-1.invalid/v1');
    expect(inspect([lines, node.requests()], { depth: null, maxStringLength: null })).not.toMatch(/PRIVATE/i);
  });

  test.each([
    ['google', 'PRIVATE', true],
    ['claude', undefined, true],
    ['kiro', undefined, true],
    ['coderai', 'PRIVATE', true],
    ['google', 'YOUR_GOOGLE_API_KEY', false],
    ['kilo', '', false],
  ])('a provider of the type %s with the key %s works: %s', async (type, api_key, works) => {
    const config = await folderWith({ providers: { providers: { own: provider('own', { type, api_key }) } } });
    await using node = await startFakeAisbf({ config });
    const reply = await chatText(node.clientOptions(), 'own/large').catch(() => 'failed');
    expect(reply).toBe(works ? 'hello from own n=1 model=large' : 'failed');
  });

  test('a broken file is named, and not quoted', async () => {
    const config = await folderWith({ providers: '{ "api_key": PRIVATE }' });
    const error: unknown = await startFakeAisbf({ config }).catch((error: unknown) => error);
    expect(String(error)).toContain('providers.json is not valid JSON. Please repair it.');
    expect(inspect(error)).not.toContain('PRIVATE');
  });

  test('needs providers.json, and excludes home and models', async () => {
    const config = await folderWith({});
    await expect(startFakeAisbf({ config })).rejects.toThrow('there is no providers.json');
    await expect(startFakeAisbf({ config, home: config })).rejects.toThrow('config and home both name one');
    await expect(startFakeAisbf({ config, models: ['rotation/one'] })).rejects.toThrow('Please set either config or models.');
  });
});

test('under msw, the user and the files last over a reset', async () => {
  await using node = await mockAisbf({ config: await folderWith(TEAM), user: 'helpbot' });
  const server = setupServer(...node.handlers);
  server.listen({ onUnhandledFrame: 'error' });
  onTestFinished(() => server.close());
  node.behave({ kind: 'status', status: 500 }, 'northwind');
  expect(await chatText(node.clientOptions('helpbot'), 'rotation/helpdesk')).toContain('hello from contoso');
  await node.reset();
  expect(await chatText(node.clientOptions('helpbot'), 'rotation/helpdesk')).toContain('hello from northwind');
});

test.each([
  [startFakeAisbf, 'model', 'models'],
  [startFakeAisbf, 'users', 'user'],
  [mockAisbf, 'cooldown_seconds', 'cooldownSeconds'],
  [mockAisbf, 'uri', 'url'],
])('%o refuses the option %s, and suggests %s', async (start, given, nearest) => {
  await expect(start({ [given]: 'x' })).rejects.toThrow(`it has no option ${given}. Did you mean ${nearest}?`);
});
