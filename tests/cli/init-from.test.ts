import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { certificateFor } from '../support/certificates.js';
import { CLOSED_URL } from '../support/closed-url.js';
import { aWorkspace, type Workspace } from './command-line.js';
import { startTinyNode } from './tiny-node.js';

const WITH_TOKEN = ['--token-env', 'TINY_TOKEN'];
const written = ({ folder }: Workspace, file: string): unknown => parse(readFileSync(join(folder, file), 'utf8'));

test('--ca gives each node its own self-signed certificate and the name in it, and doctor accepts the file', async () => {
  const [first, second] = [certificateFor('localhost', 0), certificateFor('localhost', 0)];
  await using place = await aWorkspace();
  await using one = await startTinyNode({ tls: first });
  await using two = await startTinyNode({ tls: second });
  const files = [await place.write('certs/two.pem', second.cert), await place.write('certs/one.pem', first.cert)];
  await place.write('ops/.keep', '');
  const ran = await place.run('init', 'ops/shop.yaml', '--from', one.url, two.url, ...WITH_TOKEN, '--ca', ...files);
  expect(ran).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('accepted by 2 of 2 nodes') });
  expect(written(place, 'ops/shop.yaml')).toMatchObject({
    nodes: [{ tls: { ca: '../certs/one.pem', serverName: 'localhost' } }, { tls: { ca: '../certs/two.pem', serverName: 'localhost' } }],
  });
});

test('if no node is trusted or reachable, init writes the named file, sends nothing and says which certificate it needs', async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode({ tls: certificateFor('localhost', 0) });
  const ran = await place.run('init', 'shop.yaml', '--from', node.url, CLOSED_URL, ...WITH_TOKEN);
  expect(ran).toMatchObject({ exitCode: 1, stderr: expect.stringMatching(/is self-signed.*ssl\/cert\.pem.*--ca FILE/) });
  expect(ran.stderr + ran.stdout).not.toContain('aisbf-check.yaml');
  expect(written(place, 'shop.yaml')).toMatchObject({ nodes: [{ url: node.url }, { url: CLOSED_URL }] });
  expect(node.requests).toEqual([]);
});

test('a validation error names the output file that was given', async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  const ran = await place.run('init', 'shop.yaml', '--from', node.url, '--user', '', '--user-token-env', 'TINY_TOKEN');
  expect(ran).toMatchObject({ exitCode: 78, stderr: expect.stringContaining('shop.yaml') });
  expect(ran.stderr).not.toContain('aisbf-check.yaml');
});

test('--from-env writes the --ca file for the https addresses, and rejects a file without a certificate', async () => {
  await using place = await aWorkspace();
  const env = { AISBF_CHECK_NODES: `https://a.test,${CLOSED_URL}` };
  const refused = await place.runWith(env, 'init', '--from-env', '--ca', await place.write('key.pem', 'no certificate'));
  expect(refused).toMatchObject({ exitCode: 64, stderr: expect.stringContaining('--ca key.pem: it holds no certificate') });
  await place.runWith(env, 'init', '--from-env', '--ca', await place.write('ca.pem', certificateFor('a.test', 0).cert));
  expect(written(place, 'aisbf-check.yaml')).toHaveProperty('nodes', [
    { id: 'n1', url: 'https://a.test', tls: { ca: 'ca.pem' } },
    { id: 'n2', url: CLOSED_URL },
  ]);
});

test('omits routes without members, but declares a rotation whose member names no model', async () => {
  const autoselect = (...ids: string[]) => ({ model_name: 'a', available_models: ids.map((id) => ({ model_id: id })) });
  const pages = {
    '/': { message: 'AI Proxy Server is running', providers: ['p'], rotations: ['none', 'all'], autoselect: ['shipped', 'hollow', 'chat'] },
    '/api/rotations': { none: { model_name: 'none', models: [] }, all: { model_name: 'all', models: [] } },
    '/api/rotations/none': { providers: [] },
    '/api/rotations/all': { providers: [{ provider_id: 'p', models: [] }] },
    '/api/autoselect': { shipped: autoselect(), hollow: autoselect('none'), chat: autoselect('none', 'all') },
  };
  await using place = await aWorkspace();
  await using node = await startTinyNode({ pages });
  const { stderr } = await place.run('init', '--from', node.url, ...WITH_TOKEN);
  expect(stderr).toContain('The file omits routes without members: "autoselect/hollow", "autoselect/shipped", "rotation/none".');
  expect(written(place, 'aisbf-check.yaml')).toMatchObject({ routes: [{ model: 'autoselect/chat' }, { model: 'rotation/all' }] });
});

test("a user's token is not written as a global one, and init exits 1", async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode({ user: { name: 'alice', token: 'token-of-alice' } });
  const ran = await place.runWith({ ALICE_TOKEN: 'token-of-alice' }, 'init', '--from', node.url, '--token-env', 'ALICE_TOKEN');
  expect(ran).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('--user NAME --user-token-env ALICE_TOKEN') });
  expect(JSON.stringify(written(place, 'aisbf-check.yaml'))).not.toContain('ALICE_TOKEN');
});

test.for([['--token-env'], ['--user', 'alice', '--user-token-env']])('init exits 1 if no node knows the token of %s', async (words) => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  const ran = await place.runWith({ STALE: 'a-stale-token' }, 'init', '--from', node.url, ...words, 'STALE');
  expect(ran).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('the token is unknown') });
});
