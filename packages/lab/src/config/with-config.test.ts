import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { labSpec } from '../spec/lab-spec.js';
import { upstreamNameOf } from '../upstreams/upstream-hosts.js';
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

test('providers on one server share a fake provider', () => {
  const providers = {
    a: provider('http://h.invalid/v1'),
    b: provider('http://H.invalid:80/'),
    c: provider('http://h.invalid:81', { type: 'google' }),
  };
  const spec = load(folderWith({ providers: { providers } }));
  expect(['a', 'b', 'c'].map((id) => upstreamNameOf(spec, id))).toEqual(['a', 'a', 'c']);
});

test('a missing key stays missing, unless all keys were stripped', () => {
  const a = provider('', { api_key: '' });
  const keyIn = (providers: object) => load(folderWith({ providers: { providers } })).config?.shared.providers['a']?.api_key;
  expect(keyIn({ a, b: provider('') })).toBeUndefined();
  expect(keyIn({ a })).toBeDefined();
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
  ['rotations', rotation({ models: [{ name: 'fast' }] }), ':9:7: rotations.main.providers[0].models[0].weight is missing'],
  ['autoselect', {}, ':1:1: the file: expected at least one autoselect'],
  ['aisbf', '{\n// PRIVATE\n}', ':2:1: JSON allows no comments'],
  ['aisbf', '', ':1:1: it is empty'],
])('rejects a broken %s.json (%#)', (name, content, message) => {
  const read = () => load(folderWith({ [name]: content }));
  expect(read).toThrow(`${name}.json${message}`);
  expect(read).not.toThrow('PRIVATE');
});
