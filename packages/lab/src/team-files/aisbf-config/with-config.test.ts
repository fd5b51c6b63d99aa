import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mapValues } from 'es-toolkit';
import { describe, expect, onTestFinished, test } from 'vitest';
import { upstreamNameOf } from '../../components/providers/upstream-hosts.js';
import { buildSetup } from '../../generated-files/build-setup.js';
import type { NodeSetup } from '../../generated-files/node-files.js';
import { writeHome } from '../../generated-files/write-home.js';
import { labSpec } from '../../topology/lab-spec.js';
import { type LabSpec, nodeOf } from '../../topology/spec.js';
import { withConfig, withRoutesOfConfig } from './with-config.js';

const provider = (endpoint: string, fields: object = {}) => ({
  id: 'p',
  name: 'p',
  type: 'kilo',
  endpoint,
  api_key_required: true,
  api_key: 'PRIVATE',
  models: [{ name: 'fast' }],
  ...fields,
});
const rotation = (member: object) => ({ rotations: { main: { model_name: 'main', providers: [{ provider_id: 'a', ...member }] } } });

function folderWith(files: Record<string, object | string>): string {
  const folder = mkdtempSync(join(tmpdir(), 'config='));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const all: typeof files = { providers: { providers: { a: provider('https://a.invalid') } }, ...files };
  for (const [name, content] of Object.entries(all)) {
    const isRaw = typeof content === 'string' || Buffer.isBuffer(content);
    writeFileSync(join(folder, `${name}.json`), isRaw ? content : JSON.stringify(content, null, 1).replaceAll('\n', '\r\n'));
  }
  return folder;
}
const load = (...config: string[]) => withConfig(labSpec({ nodes: 2 }), config);

/** Returns the files that a node of this lab reads, after a fault has edited them. */
async function filesOfNode(spec: LabSpec, { node = 'aisbf-1', edit = (setup: NodeSetup) => setup } = {}) {
  const home = folderWith({});
  const store = { host: '127.0.0.1', port: 1 };
  const surroundings = { folder: home, port: 1, mysql: store, redis: store, mysqlPassword: '', dashboardPassword: '' };
  await writeHome(home, edit(buildSetup(spec, nodeOf(spec, node), { ...surroundings, globalTokens: ['ops', 'own'] })), '');
  const read = (name: string) => JSON.parse(readFileSync(join(home, '.aisbf', `${name}.json`), 'utf8'));
  return { providers: read('providers'), rotations: read('rotations'), autoselect: read('autoselect'), aisbf: read('aisbf') };
}

test('a node gets the fields that AISBF reads as they are written, and no others', async () => {
  const read = { cache_ttl: '3600', api_key_required: 'yes', models: [{ name: 'fast', pricing: { prompt: '0.1', unit: 'token' } }] };
  const rotations = { notifyerrors: 1, ...rotation({ weight: null, models: [{ name: 'fast', weight: '10' }, { name: 'slow' }, 7] }) };
  const providers = { condensation: { enabled: 'off' }, providers: { a: provider('https://a.invalid', { ...read, comment: 7 }) } };
  const files = await filesOfNode(load(folderWith({ providers, rotations })));
  expect(files.rotations).toEqual(rotations);
  expect(files.providers).toEqual({
    condensation: { enabled: 'off' },
    providers: { a: provider('http://a.p1.internal/v1', { ...read, api_key: 'sk-lab-upstream' }) },
  });
});

test('a fault changes only what it edits', async () => {
  const members = [{ provider_id: 'b' }, { provider_id: 'a', weight: '3' }];
  const spec = load(folderWith({ rotations: { rotations: { main: { model_name: 'main', nsfw: 'no', providers: members } } } }));
  const edit = (setup: NodeSetup) => ({
    ...setup,
    rotations: mapValues(setup.rotations, (one) => ({ ...one, providers: one.providers.slice(1) })),
  });
  expect((await filesOfNode(spec, { edit })).rotations).toEqual({
    rotations: { main: { model_name: 'main', nsfw: 'no', providers: members.slice(1) } },
  });
});

test('a fault may edit a structuredClone of the setup', async () => {
  const spec = load(folderWith({ rotations: rotation({ weight: 3 }) }));
  const edit = (setup: NodeSetup) => {
    const clone = structuredClone(setup);
    Reflect.deleteProperty(clone.rotations, 'main');
    return clone;
  };
  expect((await filesOfNode(spec, { edit })).rotations).toEqual({ rotations: {} });
  expect((await filesOfNode(spec)).rotations).toEqual(rotation({ weight: 3 }));
});

test('keeps settings, and no key, address or path', () => {
  const extra = { kilo_config: { credentials_file: '/PRIVATE' }, headers: { 'x-auth': 'PRIVATE' }, rate_limit: '2' };
  const spec = load(
    folderWith({
      providers: { providers: { a: provider('https://u:PRIVATE@PRIVATE.invalid/PRIVATE', extra) } },
      rotations: { notifyerrors: true, ...rotation({ api_key: 'PRIVATE', endpoint: 'PRIVATE' }) },
      aisbf: { auth: { enabled: true, tokens: ['PRIVATE'] }, smtp: { host: 'PRIVATE' }, response_cache: { ttl: 7, redis_host: 'PRIVATE' } },
    }),
  );
  expect(JSON.stringify([spec.config, spec.providers])).not.toMatch(/private/i);
  expect(spec.config?.shared).toMatchObject({
    providers: { a: { type: 'kilo', rate_limit: 2, models: [{ name: 'fast' }] } },
    rotations: { main: { notifyerrors: true } },
    settings: { requiresToken: true, responseCache: { ttl: 7 } },
  });
  expect(withRoutesOfConfig(spec).routes.map(({ model }) => model)).toEqual(['rotation:main']);
});

test.each(['api_key', 'apiKey', 'x-access-token'])(
  'replaces the secret %s in a dictionary that a node lists, and no other text',
  async (name) => {
    const models = (secret: string) => [{ name: 'fast', default_parameters: { [name]: secret, keyword: 'bikes' } }];
    const files = await filesOfNode(load(folderWith({ providers: { providers: { a: provider('', { models: models('PRIVATE') }) } } })));
    expect(files.providers.providers.a.models).toEqual(models('sk-lab-upstream'));
  },
);

test('providers on one server share a fake provider', () => {
  const providers = {
    a: provider('http://h.invalid/v1'),
    b: provider('http://H.invalid:80/'),
    c: provider('http://h.invalid:81', { type: 'google' }),
  };
  const spec = load(folderWith({ providers: { providers } }));
  expect(['a', 'b', 'c'].map((id) => upstreamNameOf(spec, id))).toEqual(['a', 'a', 'c']);
});

test.each([
  [undefined, undefined],
  [null, null],
  ['', ''],
  ['placeholder', 'placeholder'],
  ['YOUR_API_KEY', 'YOUR_API_KEY'],
  ['YOUR_PRIVATE_KEY', 'YOUR_KEY'],
  ['PRIVATE', 'sk-lab-upstream'],
  ['PRIVATE\n', 'sk-lab-upstream\n'],
  ['“PRIVATE”', 'sk-lab-upstream’'],
])('the key %j keeps its state', async (api_key, expected) => {
  const files = await filesOfNode(load(folderWith({ providers: { providers: { a: provider('', { api_key }) } } })));
  expect(files.providers.providers.a.api_key).toBe(expected);
});

test.each([
  ['ollama', 'localhost:11434', 'a.p1.internal'],
  ['ollama', '', ''],
  ['ollama', 'http://h.invalid/v1', 'http://a.p1.internal/v1'],
  ['ollama', 'http://h.invalid/api/chat', 'http://a.p1.internal/api'],
  ['codex', 'https://h.invalid/openai/chat/completions?api-version=1', 'http://a.p1.internal/v1/chat/completions'],
  ['kilo', 'https://h.invalid/api/v1/', 'http://a.p1.internal/v1'],
  ['kilo', '', 'http://a.p1.internal/v1'],
])('the endpoint of a provider of the type %s keeps its state: %j', async (type, endpoint, expected) => {
  const files = await filesOfNode(load(folderWith({ providers: { providers: { a: provider(endpoint, { type }) } } })));
  expect(files.providers.providers.a.endpoint).toBe(expected);
});

test.each([
  [{}, false, ['ops']],
  [{ auth: { enabled: 'false', tokens: ['PRIVATE'] } }, undefined, ['ops', 'admin']],
  [{ auth: { enabled: true, tokens: ['PRIVATE'] }, server: null }, false, ['ops']],
  [{ auth: { enabled: true } }, undefined, ['admin']],
  [{ auth: { enabled: true, tokens: 'PRIVATE' } }, undefined, ['admin']],
])('without a cluster file, the callers follow %j', (aisbf, authentication, identities) => {
  const spec = withRoutesOfConfig(load(folderWith({ aisbf })));
  expect([spec.authentication, spec.routes[0]?.identities]).toEqual([authentication, identities]);
});

test("a store stays as written if the cluster file declares it, or if the nodes' files differ in it", async () => {
  const local = folderWith({ aisbf: { cache: { type: 'redis', redis_key_prefix: 'x:' } } });
  const shared = folderWith({ aisbf: { database: { type: 'mysql' }, cache: { type: 'redis', redis_key_prefix: 'x:' } } });
  const storesOf = async (spec: LabSpec) => {
    const { database, cache } = (await filesOfNode(spec)).aisbf;
    return [database.type, cache.redis_key_prefix];
  };
  expect(await storesOf(load(local))).toEqual(['mysql', 'aisbf:prod:']);
  expect(load(local).config?.notes.join()).toContain('replace other kinds of store in aisbf.json: database.');
  expect(await storesOf(load(shared, `aisbf-1=${local}`))).toEqual(['sqlite', 'aisbf:prod:']);
  expect(await storesOf(withConfig(labSpec({ nodes: 1 }), local, { stores: ['mysql', 'redis'] }))).toEqual(['sqlite', 'x:']);
});

test('names the members whose weight is no number', () => {
  const { config } = load(folderWith({ rotations: rotation({ models: [{ name: 'fast', weight: 1 }, { name: 'slow' }] }) }));
  expect(config?.notes.join()).toContain('can fail every chat of the rotation: main.providers[0].models[1].');
});

test("reads Python's NaN and Infinity", () => {
  const providers = JSON.stringify({ providers: { NaN: provider('', { rate_limit: 1 }) } }).replace(':1}', ':-Infinity}');
  expect(load(folderWith({ providers })).providers.map(({ id }) => id)).toEqual(['NaN']);
});

test('one node can have other files', () => {
  const other = folderWith({ rotations: rotation({}) });
  const { config } = load(folderWith({}), `aisbf-2=${other}`);
  expect(config?.shared.rotations).toEqual({});
  expect(config?.byNode['aisbf-2']?.rotations).toHaveProperty('main');
  expect(() => load(`aisbf-2=${other}`)).toThrow('no files for aisbf-1');
  expect(() => load(other, `aisbf-9=${other}`)).toThrow('aisbf-9');
  expect(() => load(other, other)).toThrow('two folders');
});

test.each([
  ['providers', '\uFEFF{"providers":{}}', ':1:1: it begins with a byte order mark'],
  ['providers', Buffer.from('\uFEFF{}', 'utf16le'), ':1:1: it is UTF-16'],
  ['providers', '{\r\n"api_key": PRIVATE}', ':2:12: invalid JSON'],
  ['providers', { providers: { a: provider('', { type: undefined }) } }, ':3:8: providers.a.type is missing'],
  ['rotations', '{\n"rotations": {},\n}', ':2:16: JSON allows no trailing comma'],
  ['providers', { providers: { a: provider('', { cache_ttl: 'PRIVATE' }) } }, ':15:17: providers.a.cache_ttl: expected a whole number'],
  ['rotations', rotation({ provider_id: undefined }), ':6:5: rotations.main.providers[0].provider_id is missing'],
  ['autoselect', {}, ':1:1: the file: expected at least one autoselect'],
  ['aisbf', '{\n// PRIVATE\n}', ':2:1: JSON allows no comments'],
  ['aisbf', '', ':1:1: it is empty'],
])('rejects a broken %s.json (%#)', (name, content, message) => {
  const read = () => load(folderWith({ [name]: content }));
  expect(read).toThrow(`${name}.json${message}`);
  expect(read).not.toThrow('PRIVATE');
});

test.each([
  ['kilo', '', undefined],
  ['kilo', '/v1/', undefined],
  ['google', '/v1beta', undefined],
  ['codex', '', '/chat/completions, and the lab assumes'],
  ['kilo', '/api/paas/v4', '/api/paas/v4/v1/chat/completions, and the lab assumes'],
  ['codex', '/PRIVATE/v1?key=PRIVATE', '/…/v1?…/chat/completions, and the lab assumes'],
  ['kilo', '/v1/chat/completions', '/v1/chat/completions/v1/chat/completions, and get 404'],
])('the note on a provider of the type %s with the path %j is %j', (type, path, note) => {
  const { config } = load(folderWith({ providers: { providers: { a: provider(`https://h.invalid${path}`, { type }) } } }));
  const notes = config?.notes.filter((sentence) => sentence.includes('provider a at'));
  expect(notes).toEqual(note === undefined ? [] : [expect.stringContaining(`at ${note}`)]);
});

describe('the switches and limits of 0.100.0', () => {
  const entry = (provider_id: string, weight: number, fields: object = {}) => ({
    provider_id,
    models: [{ name: 'fast', weight }],
    ...fields,
  });
  const LIMITS = { client_rate_limit_rps: 1, client_rate_limit_rpm: 10, client_rate_limit_rph: '100' };
  const ENTRIES = [entry('b', 9, { enabled: false }), entry('c', 5, { last_resort: true }), entry('a', 1, { enabled: true })];

  function loadAs(release: string, entries: readonly object[] = ENTRIES, limits: object = LIMITS): LabSpec {
    const providers = { a: provider('https://a.invalid', limits), b: provider('https://b.invalid'), c: provider('https://c.invalid') };
    const rotations = { main: { model_name: 'main', providers: entries } };
    return withConfig(labSpec({ nodes: 1, release }), folderWith({ providers: { providers }, rotations: { rotations } }));
  }
  const ignored = ({ config }: LabSpec) => config?.notes.filter((note) => note.includes(' ignores '));
  const order = ({ rotations }: LabSpec) => rotations[0]?.members.toSorted((a, b) => b.weight - a.weight).map((member) => member.provider);

  test('reach the nodes of that release, whose rotation calls a last resort last and a disabled member never', async () => {
    const spec = loadAs('0.100.0');
    const { providers, rotations } = await filesOfNode(spec);
    expect(rotations.rotations.main.providers).toEqual(ENTRIES);
    expect(providers.providers.a).toMatchObject(LIMITS);
    expect([order(spec), ignored(spec)]).toEqual([['a', 'c'], []]);
  });

  test('are named in a note if the release ignores them, and the members then stay', () => {
    const spec = loadAs('0.99.87');
    expect(order(spec)).toEqual(['b', 'c', 'a']);
    expect(ignored(spec)).toEqual([
      'AISBF 0.99.87 ignores "enabled": false, which needs release 0.100.0: b in main.',
      'AISBF 0.99.87 ignores last_resort, which needs release 0.100.0: c in main.',
      "AISBF 0.99.87 ignores a provider's client_rate_limit_rps, _rpm and _rph, which needs release 0.100.0: a.",
    ]);
  });

  test('get no note while they have their default values', () => {
    expect(ignored(loadAs('0.99.87', [entry('a', 1, { enabled: true, last_resort: false })], { client_rate_limit_rpm: 0 }))).toEqual([]);
  });

  test('get a note where even that release leaves a member enabled', () => {
    const spec = loadAs('0.100.0', [entry('a', 2, { enabled: 'false' }), entry('rotation', 1, { enabled: false })]);
    expect(order(spec)).toEqual(['a', 'rotation']);
    expect(ignored(spec)).toEqual([expect.stringMatching(/ignores "enabled" on an inner route.*: a in main, rotation in main\.$/)]);
  });
});

test.each([
  ['false', '0.100.0', 'last_resort of a in main, privacy of a/fast in main, enabled of auth in aisbf.json, enabled of mcp in aisbf.json.'],
  ['No', '0.99.87', 'privacy of a/fast in main, enabled of auth in aisbf.json, enabled of mcp in aisbf.json.'],
  ['true', '0.100.0', undefined],
  [false, '0.100.0', undefined],
])('the switches with the value %j that %s takes for true are: %s', (value, release, named) => {
  const rotations = rotation({ last_resort: value, models: [{ name: 'fast', weight: 1, privacy: value }] });
  const aisbf = { auth: { enabled: value }, mcp: { enabled: value }, batching: { enabled: value } };
  const { config } = withConfig(labSpec({ nodes: 1, release }), folderWith({ rotations, aisbf }));
  expect(config?.notes.find((note) => note.includes('any text for true'))?.split(': ')[1]).toBe(named);
});
