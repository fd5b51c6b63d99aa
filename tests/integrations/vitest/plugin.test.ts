import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { startFakeAisbf } from 'fake-aisbf';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readRecord } from '../../../packages/aisbf-check/src/record/reader.js';
import { startTinyNode, TINY_TOKEN, type TinyNode, type TinyNodeOptions, tinyClusterFile } from '../../cli/tiny-node.js';
import { aProject, PLAIN_CONFIG, pluginConfig } from './project.js';

async function startNodes(...options: readonly TinyNodeOptions[]): Promise<readonly TinyNode[]> {
  const nodes = await Promise.all(options.map(startTinyNode));
  for (const node of nodes) onTestFinished(async () => node[Symbol.asyncDispose]());
  return nodes;
}

const countRequests = (nodes: readonly TinyNode[], request: string): readonly number[] =>
  nodes.map(({ requests }) => requests.filter((sent) => sent === request).length);

const projectWith = (nodes: readonly TinyNode[], files: Readonly<Record<string, string>>) =>
  aProject(
    { 'aisbf-check.yaml': `${tinyClusterFile(nodes)}specs: [specs/]\n`, 'vitest.config.mjs': pluginConfig(), ...files },
    { TINY_TOKEN },
  );

const COLOURS = `- name: the colours are listed
  request: GET /colours
  expect:
    json:
      colours: [red, green]
`;
const GOOD = { pages: { '/colours': { colours: ['red', 'green'] }, '/sizes': {} } };
const BAD = { pages: { '/colours': { colours: ['red', 'blue'] }, '/sizes': {} } };
const SIZES = '- { name: the sizes are listed, request: GET /sizes }\n';

test('spec files run beside the tests of the project, and every reporter shows where a spec fails', async () => {
  const nodes = await startNodes(GOOD, GOOD, BAD);
  const yamlPlugin = `{ name: 'yaml', transform: (text, id) => id.endsWith('.yaml') ? 'export default ' + JSON.stringify(text) : null }`;
  const project = await projectWith(nodes, {
    'vitest.config.mjs': pluginConfig("{ record: 'run.ndjson' }", yamlPlugin),
    'aisbf-check.yaml': `${tinyClusterFile(nodes)}specs: [specs/, { name: in place, as: [ops, nobody], on: n1, request: GET / }]\n`,
    'specs/colours (all).yaml': COLOURS,
    'specs/chat.yaml': '- { name: a chat, as: ops, on: n1, chat: { model: p/m, prompt: hi } }',
    'data.yaml': 'a: 1',
    'own.test.mjs': "import { test, expect } from 'vitest'; import data from './data.yaml'; test('own', () => expect(data).toBe('a: 1'));",
  });
  const reporters = ['verbose', 'junit', 'allure-vitest/reporter'].map((name) => `--reporter=${name}`);
  const { all, stdout, stderr, exitCode } = await project.vitest('run', ...reporters, '--outputFile.junit=junit.xml');

  expect(exitCode).toBe(1);
  expect(countRequests(nodes, 'GET /colours').slice(0, 2)).not.toContain(0);
  expect(stderr).toMatch(/\nERROR .*n3.*\n\nFull report: +npx --no-install aisbf-check judge run.ndjson$/);
  expect(stderr.match(/npx --no-install aisbf-check reproduce run.ndjson/g)).toHaveLength(1);
  expect(stdout.match(/× .* > finding: .*n3/g)).toHaveLength(1);
  expect(stdout).toContain('✓ own.test.mjs > own');
  expect(stdout).toContain('✓ aisbf-check.yaml > in place > as nobody on n1');
  expect(stdout).toContain('✓ specs/colours (all).yaml > the colours are listed > on n1');
  expect(stdout).toMatch(/× specs\/chat.yaml > a chat > on n1.*\n *→ .*spends/);
  expect(stdout).toMatch(/× specs\/colours \(all\).yaml > the colours are listed > on n3.*\n *→ expected .*green.*, got .*blue/);
  expect(all).toMatch(/❯ specs\/colours \(all\).yaml:5:16\n[^❯]*5\| +colours: \[red, green\]\n +\| {16}\^/);
  expect(all).toMatch(/- +"green",\n\+ +"blue",/);
  expect(all).toContain("Repeat it with: npx vitest run 'specs/colours (all).yaml:1'");

  const { observations } = await readRecord(join(project.folder, 'run.ndjson'));
  const sent = observations.find(
    ({ question }) => question.kind === 'http' && question.path === '/colours' && question.factors.node === 'n3',
  );
  const junit = /name="the colours are listed &gt; on n3" time="([\d.]+)" line="5"/.exec(await project.read('junit.xml'));
  expect(junit?.input).toContain('file="specs/colours (all).yaml"');
  expect(Math.abs(Number(junit?.[1]) * 1000 - Number(sent?.durationMs))).toBeLessThanOrEqual(1);

  const results = (await readdir(join(project.folder, 'allure-results'))).filter((name) => name.endsWith('-result.json'));
  const allure = await Promise.all(results.map(async (name): Promise<unknown> => JSON.parse(await project.read(`allure-results/${name}`))));
  const parameters = ['node', 'file', 'line'].map((name) => expect.objectContaining({ name }));
  expect(allure).toContainEqual(
    expect.objectContaining({ name: 'the colours are listed > on n3', status: 'failed', parameters: expect.arrayContaining(parameters) }),
  );
  for (const step of [
    { name: 'GET /colours on n1: 200', status: 'passed' },
    { name: 'GET /colours on n3: 200', status: 'failed' },
  ])
    expect(allure).toContainEqual(expect.objectContaining({ steps: expect.arrayContaining([expect.objectContaining(step)]) }));
  expect(JSON.stringify(allure)).not.toContain('toBe(\\"passed');
});

test('a failure of every node is told once, and the list names the spec of each test', async () => {
  const nodes = await startNodes(BAD, BAD, BAD);
  const project = await projectWith(nodes, { 'specs/a.yaml': SIZES + COLOURS });
  const { all, stderr } = await project.vitest('run');
  expect(all).toMatch(/^ +✓ the sizes are listed > on n1/m);
  expect(all.match(/^ FAIL /gm)).toHaveLength(4);
  expect(all.match(/^AssertionError|Repeat it with.*/gm)).toEqual(['AssertionError', 'Repeat it with: npx vitest run specs/a.yaml:2']);
  const [, record = ''] = /AssertionError.*\n\s*ERROR .*colours.*\nReproduce it: .* reproduce (reports\S+)$/s.exec(stderr) ?? [];
  expect((await readRecord(join(project.folder, record))).ended).toBeDefined();
});

test('vitest list sends nothing, and filters send only what the selected tests need', async () => {
  const nodes = await startNodes(GOOD, BAD);
  const project = await projectWith(nodes, { 'specs/colours.yaml': COLOURS, 'specs/sizes.yaml': `${SIZES}- { name: b, request: GET /b }` });
  expect((await project.vitest('list')).stdout).toContain('specs/colours.yaml > the colours are listed > on n2');
  expect(nodes.flatMap(({ requests }) => requests)).toEqual([]);

  expect((await project.vitest('run', 'specs/sizes.yaml:1', '-t', 'listed > on n1')).exitCode).toBe(0);
  expect(countRequests(nodes, 'GET /sizes')).toEqual([1, 0]);
  expect([...countRequests(nodes, 'GET /colours'), ...countRequests(nodes, 'GET /b')]).toEqual([0, 0, 0, 0]);

  const { stdout } = await project.vitest('run', '-t', 'the colours are listed', '--reporter=verbose');
  expect(stdout).toContain('× specs/colours.yaml > finding: ');
  expect(countRequests(nodes, 'GET /sizes')).toEqual([1, 0]);
});

test('a mistake in a spec file is shown at its position, and nothing is sent', async () => {
  const nodes = await startNodes(GOOD);
  const project = await projectWith(nodes, { 'specs/colours.yaml': COLOURS.replace('expect', 'expcet'), 'specs/sizes.yaml': SIZES });
  const { stderr, exitCode } = await project.vitest('run');
  expect(stderr).toMatch(/specs\/colours.yaml:3:3 .*expect/);
  expect(stderr).toContain('3|   expcet:');
  expect(exitCode).toBe(1);
  expect(nodes[0]?.requests).toEqual([]);
});

test.each([
  ['the plugin', {}],
  [
    'clusterTests',
    {
      'vitest.config.mjs': PLAIN_CONFIG,
      'a.test.mjs': "import { clusterTests } from 'aisbf-check/vitest';\nawait clusterTests({ names: 'sentence' });",
    },
  ],
])('with %s a retry probes again, and a test that passes then is flaky', async (_name, files) => {
  // Each run has its own trace id, so the third node fails throughout the first run and never after it.
  const countRuns = (): number => new Set(nodes[2]?.traceparents.flatMap((traceparent) => traceparent?.split('-')[1] ?? [])).size;
  const colours = { toJSON: () => (countRuns() > 1 ? GOOD : BAD).pages['/colours'] };
  const nodes = await startNodes(GOOD, GOOD, { pages: { '/colours': colours } });
  const project = await projectWith(nodes, { 'specs/colours.yaml': COLOURS, ...files });
  const { stderr, exitCode } = await project.vitest('run', '--retry=2', '--reporter=junit', '--outputFile=junit.xml');
  expect(countRuns()).toBe(2);
  expect(stderr).not.toContain('Full report');
  expect(await project.read('junit.xml')).toMatch(/on n3"[^>]*>\s*<properties>\s*<property name="flaky" value="passed on retry 1"/);
  expect(exitCode).toBe(0);
});

test('the printed commands keep the cluster file, the configuration and the project of their run', async () => {
  const nodes = await startNodes(BAD);
  const project = await projectWith(nodes, {
    'my staging.yaml': `${tinyClusterFile(nodes)}specs: [specs/]\n`,
    'aisbf-check.yaml': 'nodes: ["http://production.invalid"]',
    'staging.config.mjs': pluginConfig("{ cluster: 'my staging.yaml' }").replace('test: {', "test: { name: 'staging',"),
    'specs/a.yaml': COLOURS,
  });
  const { all } = await project.vitest('run', '--config', 'staging.config.mjs');
  const options = ['--config=staging.config.mjs', '--project=staging', 'specs/a.yaml:1'];
  expect(all).toContain(`Repeat it with: AISBF_CHECK_CLUSTER='my staging.yaml' npx vitest run ${options.join(' ')}\n`);
  expect(all).toMatch(/^Full report: .* judge \S+ --cluster 'my staging.yaml'$/m);
  expect((await project.vitest('run', ...options)).all).toMatch(/FAIL .*the colours are listed > on n1/);
});

test('watch mode runs saved specs, but neither it nor a retry calls a provider that has failed', async () => {
  await using node = await startFakeAisbf();
  node.behave({ kind: 'status', status: 500 }, 'alpha');
  const cluster = `name: fake\nnodes: [{ id: n1, url: "${node.url}" }]\nidentities: [{ id: ops, kind: global, token: "\${TOKEN}" }]\nspecs: [specs/]\n`;
  const chat = (name: string, provider: string) => `- { name: ${name}, as: ops, chat: { model: ${provider}/chat-model, prompt: hi } }\n`;
  const files = {
    'aisbf-check.yaml': cluster,
    'vitest.config.mjs': pluginConfig("{ allow: ['spends'] }"),
    'specs/a.yaml': chat('first', 'alpha'),
  };
  const project = await aProject(files, { TOKEN: node.globalToken });
  const calls = (provider: string): number => node.requests().filter((request) => request.provider === provider).length;
  let output = '';
  project.vitest('--watch', '--retry=1', '--reporter=verbose').all.on('data', (data) => {
    output += String(data);
  });
  const waitForRun = (expected: string) =>
    vi.waitFor(() => expect(output.slice(output.indexOf(expected))).toContain('for file changes'), { timeout: 100_000 });

  await waitForRun('× specs/a.yaml > first > on n1');
  expect(output).toContain('Not repeated: another failed call could put alpha into cooldown');
  const failedCalls = calls('alpha');
  expect(failedCalls).toBeGreaterThan(0);

  await project.write('specs/a.yaml', chat('second', 'alpha'));
  await waitForRun('× specs/a.yaml > second > on n1');
  await project.write('specs/b.yaml', chat('third', 'beta'));
  await waitForRun('✓ specs/b.yaml > third > on n1');
  await project.write('aisbf-check.yaml', `${cluster.replace('[specs/]', '[specs/, { name: fourth, request: GET / }]')}`);
  await waitForRun('✓ aisbf-check.yaml > fourth > on n1');
  expect(calls('beta')).toBeGreaterThan(1);
  expect(calls('alpha')).toBe(failedCalls);
});

test('under --repeats, clusterTests warns once and claims no repeat', async () => {
  const source = "import { clusterTests } from 'aisbf-check/vitest';\nawait clusterTests({ checks: ['specs'] });";
  const project = await projectWith(await startNodes(GOOD), {
    'vitest.config.mjs': PLAIN_CONFIG,
    'specs/a.yaml': COLOURS,
    'a.test.mjs': source,
    'b.test.mjs': source,
  });
  const { all } = await project.vitest('run', '--repeats=5', '--reporter=verbose');
  expect(all.match(/specs are sent once/g), all).toHaveLength(1);
  expect(all).toContain('✓ a.test.mjs');
  expect(all).not.toContain('repeat x');
});

test('cleanup steps run after Ctrl-C', async () => {
  const nodes = await startNodes({ silentOn: '/wait', pages: { '/things': {} } });
  const testUser = `  - { id: probe, kind: user, username: probe, harness: true, token: "\${TINY_TOKEN}" }\n`;
  const project = await projectWith(nodes, {
    'vitest.config.mjs': pluginConfig("{ allow: ['mutates'] }"),
    'aisbf-check.yaml': `${tinyClusterFile(nodes, false)}identities:\n${testUser}environment: staging\nspecs: [specs/]\n`,
    'specs/a.yaml':
      '- { name: a, as: probe, steps: [{ request: POST /things }, { request: GET /wait }], cleanup: [{ request: DELETE /things }] }',
  });
  const vitest = project.vitest('run', '--pool=threads');
  await expect.poll(() => nodes[0]?.requests).toContain('GET /wait');
  process.kill(-Number(vitest.pid), 'SIGINT');
  await vitest;
  await expect.poll(() => nodes[0]?.requests).toContain('DELETE /things');
});
