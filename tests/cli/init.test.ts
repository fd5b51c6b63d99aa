import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clusterText } from '../../packages/aisbf-check/src/cli/init/cluster-text.js';
import { answersFromEnv, INIT_VARIABLES } from '../../packages/aisbf-check/src/cli/init/from-env.js';
import { loadCluster, parseCluster } from '../../packages/aisbf-check/src/cluster-file/load.js';
import { aWorkspace } from './command-line.js';
import { startTinyNode } from './tiny-node.js';

const FULL = {
  AISBF_CHECK_NAME: 'shop: "the" one',
  AISBF_CHECK_NODES: 'north=http://10.0.0.1:17765/, http://10.0.0.2:17765',
  AISBF_CHECK_ENTRY: 'https://ai.example',
  AISBF_CHECK_UPSTREAM_HEADER: 'x-upstream',
  AISBF_CHECK_TOKEN: 'canary-global-token-771',
  AISBF_CHECK_USER: "o'brien",
  AISBF_CHECK_USER_TOKEN: 'canary-user-token-772',
  AISBF_CHECK_MYSQL_URL: 'mysql://reader:canary-773@db/aisbf',
  AISBF_CHECK_REDIS_URL: 'redis://:canary-774@cache/0',
  AISBF_CHECK_CACHE_PREFIX: 'aisbf:prod:',
  AISBF_CHECK_RESPONSE_PREFIX: 'aisbf:prod:response:',
  AISBF_CHECK_ROUTES: 'autoselect:chat-default, user-provider:mine',
};

const load = (text: string, env: Record<string, string>) => parseCluster(text, { file: '/shop/aisbf-check.yaml', env, readFile: () => '' });

test('writes a valid file with the settings of all variables and without their secrets', () => {
  const text = clusterText(answersFromEnv(FULL), './schema.json');
  expect(text.split('\n')[0]).toBe('# yaml-language-server: $schema=./schema.json');
  expect(text).not.toContain('canary');
  const cluster = load(text, FULL);
  expect(cluster).toMatchObject({
    name: 'shop: "the" one',
    nodes: [
      { id: 'north', url: 'http://10.0.0.1:17765' },
      { id: 'n2', url: 'http://10.0.0.2:17765' },
    ],
    entry: { url: 'https://ai.example', upstreamHeader: 'x-upstream' },
    identities: [
      { id: 'ops', kind: 'global' },
      { id: "o'brien", kind: 'user', username: "o'brien" },
    ],
    redis: { cachePrefix: 'aisbf:prod:', responsePrefix: 'aisbf:prod:response:' },
    routes: [
      { model: 'autoselect:chat-default', identities: ['ops', "o'brien"] },
      { model: 'user-provider:mine', identities: ["o'brien"] },
    ],
  });
  expect(cluster.mysql?.url.reveal()).toBe(FULL.AISBF_CHECK_MYSQL_URL);
});

test('writes omitted settings as comments that are valid when uncommented', () => {
  const nodes = { AISBF_CHECK_NODES: 'n1=http://a.test,n2=http://b.test,n3=http://c.test' };
  const text = clusterText(answersFromEnv(nodes), './schema.json');
  expect(load(text, {})).toMatchObject({ identities: [], routes: [] });
  const uncommented = text.replaceAll(/^# ((?:[a-z]+:(?: [{["]|$)| {2}).*)$/gm, '$1');
  const cluster = load(uncommented, FULL);
  expect(cluster.identities).toHaveLength(1);
  expect(cluster).toMatchObject({ allow: ['spends'], neighbours: [{ name: 'staging' }], waivers: [{ finding: 'node-unreachable' }] });
});

test('every variable is documented', () => {
  const page = readFileSync(new URL('../../docs/reference/commands.md', import.meta.url), 'utf8');
  for (const [name] of INIT_VARIABLES) expect(page).toContain(`\`${name}\``);
});

test('writes a file that doctor accepts, and overwrites it only with --force', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  await using two = await startTinyNode();
  const env = { AISBF_CHECK_NODES: `${one.url},${two.url}`, AISBF_CHECK_TOKEN: 'tiny-global-token-9b1e' };
  const ran = await place.runWith(env, 'init', '--from-env');
  expect(ran).toMatchObject({
    exitCode: 0,
    stdout: '',
    stderr:
      'Wrote specs/cluster.yaml, with a first spec.\nWrote aisbf-check.yaml. Next: aisbf-check doctor\n' +
      'If your application has tests that call a model, let them be the gate: aisbf-check gate --quick --allow spends -- YOUR COMMAND',
  });
  expect(await place.runWith(env, 'doctor')).toMatchObject({ exitCode: 0 });
  expect(await place.runWith(env, 'diagnose')).toMatchObject({ exitCode: 0 });
  const path = join(place.folder, 'aisbf-check.yaml');
  const before = readFileSync(path, 'utf8');
  const other = { ...env, AISBF_CHECK_NAME: 'other' };
  expect(await place.runWith(other, 'init', '--from-env')).toMatchObject({ exitCode: 64, stderr: expect.stringContaining('--force') });
  expect(readFileSync(path, 'utf8')).toBe(before);
  expect(await place.runWith(other, 'init', '--from-env', '--force')).toMatchObject({ exitCode: 0 });
  expect(readFileSync(path, 'utf8')).toContain('name: "other"');
});

test('writes nothing and says why without a terminal, without nodes, or with an invalid address', async () => {
  await using place = await aWorkspace();
  expect(await place.run('init')).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining('--from-env') });
  expect(await place.run('init', '--from-env')).toMatchObject({ exitCode: 64, stderr: expect.stringContaining('AISBF_CHECK_ROUTES') });
  const bad = await place.runWith({ AISBF_CHECK_NODES: 'ftp://a.test' }, 'init', '--from-env');
  expect(bad).toMatchObject({ exitCode: 78, stdout: '', stderr: expect.stringContaining('nodes[0].url') });
  expect(await place.run('diagnose')).toMatchObject({ exitCode: 78, stderr: expect.stringContaining('there is no aisbf-check.yaml') });
});

const ONE_NODE = { AISBF_CHECK_NODES: 'http://127.0.0.1:17765' };

test('--suite writes a Vitest configuration for that cluster file, and does not overwrite one', async () => {
  await using place = await aWorkspace();
  expect(await place.runWith(ONE_NODE, 'init', 'shop.yaml', '--from-env', '--suite')).toMatchObject({ exitCode: 0 });
  expect(await place.runWith(ONE_NODE, 'init', '--from-env', '--suite')).toMatchObject({ exitCode: 64 });
  expect(readFileSync(join(place.folder, 'vitest.config.ts'), 'utf8')).toContain('aisbfCheck({ cluster: "shop.yaml", ');
  expect(readFileSync(join(place.folder, 'shop.yaml'), 'utf8')).toMatch(/\nspecs: \[specs\/]\n.*\nrequire: \[specs]\n/s);
});

test.for([
  ['echo "Error: no test specified" && exit 1', 'vitest run'],
  ['jest', 'jest'],
] as const)('--suite ends with Vitest, and leaves the test script %s as %s', async ([before, after]) => {
  await using place = await aWorkspace();
  const manifest = (script: string): string => JSON.stringify({ scripts: { test: script } }, null, '\t');
  writeFileSync(join(place.folder, 'package.json'), manifest(before));
  expect((await place.runWith(ONE_NODE, 'init', '--from-env', '--suite')).stderr).toMatch(/Next: .*npx vitest run$/m);
  expect(readFileSync(join(place.folder, 'package.json'), 'utf8')).toBe(manifest(after));
});

test('--suite offers the ready-made specs for each route, and they run once they are renamed', async () => {
  await using place = await aWorkspace();
  const env = { ...ONE_NODE, AISBF_CHECK_TOKEN: 'a-global-token', AISBF_CHECK_ROUTES: 'rotation:quick,alpha/m' };
  expect(await place.runWith(env, 'init', '--from-env', '--suite')).toMatchObject({ exitCode: 0 });
  const loadSpecs = async () => (await loadCluster(join(place.folder, 'aisbf-check.yaml'), env)).specs ?? [];
  expect(await loadSpecs()).toHaveLength(1);
  const file = join(place.folder, 'specs', 'applications.yaml');
  renameSync(`${file}.example`, file);
  const specs = await loadSpecs();
  expect(specs).toHaveLength(15);
  expect(specs.map(({ name }) => name)).toContain('alpha/m: the system message arrives');
  expect(specs.flatMap(({ warnings = [] }) => warnings)).toEqual([]);
});

test("a project's Vitest configuration and its other use of specs/ are left alone, even with --force", async () => {
  await using place = await aWorkspace();
  mkdirSync(join(place.folder, 'specs'));
  writeFileSync(join(place.folder, 'specs', 'openapi.yaml'), 'openapi: 3.1.0\n');
  const config = "import { aisbfCheck } from 'aisbf-check/vitest';\nexport default { test: { globals: true } };\n";
  writeFileSync(join(place.folder, 'vitest.config.ts'), config);
  const env = { ...ONE_NODE, AISBF_CHECK_TOKEN: 'a-global-token' };
  expect(await place.runWith(env, 'init', '--from-env', '--suite', '--force')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringMatching(/two lines to vitest.config.ts:\n {2}import \{ aisbfCheck \}.*\n {2}plugins: \[aisbfCheck\(/),
  });
  expect(readFileSync(join(place.folder, 'vitest.config.ts'), 'utf8')).toBe(config);
  expect(readFileSync(join(place.folder, 'cluster.test.ts'), 'utf8')).toContain("clusterTests({ allow: ['spends'], names: 'sentence' })");

  const specFile = join(place.folder, 'aisbf-specs', 'cluster.yaml');
  writeFileSync(specFile, readFileSync(specFile, 'utf8').replaceAll(/^# (?=- | {2})/gm, ''));
  expect((await loadCluster(join(place.folder, 'aisbf-check.yaml'), env)).specs).toHaveLength(2);
});
