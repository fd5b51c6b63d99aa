import { cp, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Lab } from '../../packages/lab/src/api/lab.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { labFrom, labOnFiles, readSpecs, runSpec } from '../../packages/lab/src/uses/reproduce/index.js';
import { aWorkspace } from '../cli/command-line.js';
import { inWorkspace } from './in-workspace.js';
import { runWrittenTest } from './written-test.js';

const NODE_MODULES = join(import.meta.dirname, '../../node_modules');

const chatSpec = (name: string, rotation: string, expected: object) => ({
  name,
  as: 'admin',
  chat: { model: `rotation:${rotation}`, prompt: `Is it true that ${name}?` },
  expect: expected,
});

const SPECS = [
  chatSpec('support answers', 'support-private-rotation', { servedBy: ['alpha', 'beta'] }),
  chatSpec('data stays with us', 'chat-quick', { servedBy: ['alpha', 'gamma'] }),
  chatSpec('alpha greets', 'chat-quick', { content: { contains: 'alpha' } }),
  chatSpec('it knows Paris', 'coding-quick', { content: { contains: 'Paris' } }),
];

let lab: Lab;
let workspace: Awaited<ReturnType<typeof aWorkspace>>;

beforeAll(async () => {
  [lab, workspace] = await Promise.all([startLab({ nodes: 3, engine: 'native' }), aWorkspace(inWorkspace)]);
  await workspace.write('aisbf-check.yaml', lab.clusterFile + stringify({ specs: SPECS }));
});
afterAll(() => Promise.all([lab?.stop(), workspace?.[Symbol.asyncDispose]()]));

async function recordFailure(...specs: readonly string[]): Promise<void> {
  const words = specs.flatMap((name) => ['--spec', name]);
  const { exitCode, stdout, stderr } = await workspace.runWith(lab.env, 'gate', ...words, '--record', 'run.ndjson');
  expect(exitCode, stdout + stderr).toBe(1);
}

const reproduce = (...words: readonly string[]) => workspace.run('reproduce', 'run.ndjson', '--out', 'repro', ...words);

test('names the fault whose routes the record shows, and writes a test with the spec', async () => {
  await using _fault = await lab.inject('node-lacks-rotation', { on: 'aisbf-2' });
  await recordFailure('support answers');
  const { exitCode, stdout, stderr } = await reproduce('--json');
  expect(exitCode, stderr).toBe(0);
  expect(JSON.parse(stdout).trials).toMatchObject([{ faults: ['node-lacks-rotation:aisbf-2'], findsTheSame: true }]);
  expect(JSON.parse(stdout)).toMatchObject({
    best: { causes: ['node-lacks-rotation:aisbf-2'] },
    application: [{ spec: 'support answers', sent: 6, failed: 2 }],
  });
  expect(await readFile(join(workspace.folder, 'repro/lab.json'), 'utf8')).toContain('Is it true that support answers?');
  expect(await readFile(join(workspace.folder, 'repro/repro.test.ts'), 'utf8')).toContain('specs: expect.arrayContaining(');

  await symlink(NODE_MODULES, join(workspace.folder, 'node_modules'), 'junction');
  const written = await runWrittenTest(workspace.folder, '--config', 'repro/repro.config.mjs', '--reporter', 'verbose');
  expect(written).toMatch(/✓ .*The application gets status \d+: support answers.*Tests +2 passed/s);
});

test("replays a model's wrong answer without names or addresses, and claims no cause", async () => {
  await lab.upstreams.script([{ when: { contains: 'Paris' }, text: 'Ask beta at http://wiki.corp.example/lyon.' }]);
  await recordFailure('it knows Paris');
  const { exitCode, stdout, stderr } = await reproduce('--json', '--anonymise');
  expect(exitCode, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ outcome: 'replayed', trials: [{ outcome: 'not-reproduced' }, { faults: [], replays: true }] });
  expect(JSON.parse(stdout).application).toMatchObject([{ failed: 6, results: Array(6).fill({ status: 200, failure: 'wrong-content' }) }]);
  const written = await readFile(join(workspace.folder, 'repro/lab.json'), 'utf8');
  expect(written).toMatch(/Ask provider-\d at http:\/\/host-1.invalid\/lyon/);
  expect(written + stdout + stderr).not.toMatch(/beta|coding-quick|corp/);
  expect(await readFile(join(workspace.folder, 'repro/repro.test.ts'), 'utf8')).toContain('engine: await nativeOrDocker()');
  expect(await readFile(join(workspace.folder, 'repro/README.md'), 'utf8')).toMatch(/^# The recorded responses .*aisbf-check judge/s);
});

test('replays the page of a stray upstream, and does not clear the files', async () => {
  lab.balancer.interpose((request, response) => {
    if (request.method === 'POST') response.writeHead(405, { 'content-type': 'text/html' }).end('<html>Team chat</html>');
    return request.method === 'POST';
  });
  await recordFailure('support answers').finally(() => lab.balancer.interpose(undefined));
  const replayed = await reproduce();
  expect(replayed.stdout, replayed.stderr).toMatch(/^REPLAYED .*the balancer returns the recorded 405/s);
  expect(replayed.stdout).toContain('application 6 of 6 requests to the balancer failed: 6 got status 405');
  const onFiles = await reproduce('--config', join(lab.node('aisbf-1').home, '.aisbf'));
  expect(onFiles.stdout, onFiles.stderr).toMatch(
    /^NOT REPRODUCED: the lab did not show .*405.*may still be in your files.*try +aisbf-check reproduce run.ndjson +#.*aisbf-check replay run.ndjson/s,
  );
  expect([replayed.exitCode, onFiles.exitCode]).toEqual([0, 1]);
});

test('writes a test for a large logged request that was held back because its route had failed', async () => {
  // As YAML, the text would exceed a limit, and `cache` would be taken for a key of the step.
  const messages = [{ role: 'user', content: `{{name}} ${'a\n'.repeat(210_000)}` }];
  await workspace.write('logged.json', JSON.stringify({ model: 'beta/chat-model', messages, cache: false }));
  const { nodes, identities } = parse(lab.clusterFile);
  const specs = [
    { name: 'first', as: 'ops', chat: { model: 'beta/chat-model', prompt: 'Hello' } },
    { name: 'logged', as: 'ops', chat: { file: 'logged.json' } },
  ];
  await workspace.write('small.yaml', stringify({ nodes: nodes.slice(0, 1), identities, specs, allow: ['spends'] }));
  await lab.upstreams.behave('beta', { kind: 'status', status: 401 });
  const gate = await workspace.runWith(lab.env, 'gate', '--quick', '--cluster', 'small.yaml', '--record', 'run.ndjson');
  await lab.reset();
  expect(gate.stdout, gate.stderr).toMatch(/✗ first.*2 specs: 1 failed/s);

  const config = [join(lab.node('aisbf-1').home, '.aisbf')];
  const { stdout, stderr } = await reproduce('--config', ...config);
  expect(stdout, stderr).toMatch(/^REPLAYED .*the node dropped cache.*returns the recorded 401/s);

  const recorded: unknown = JSON.parse(await readFile(join(workspace.folder, 'repro/regression.json'), 'utf8'));
  const specsOfTest = readSpecs(join(workspace.folder, 'repro'), 'regression.yaml');
  await using written = await startLab(labOnFiles({ config, from: workspace.folder, specs: specsOfTest, recorded, engine: 'native' }));
  expect(await runSpec(written, 'logged')).toEqual({ status: 'failed', report: expect.stringMatching(/401.*dropped cache/s) });
  expect(JSON.stringify((await written.upstreams.requests('beta')).map(({ body }) => body))).toContain('{{name}} a');
});

test('follows an autoselect to the rotation that gave the recorded response', async () => {
  await using place = await aWorkspace(inWorkspace);
  const config = [join(place.folder, 'aisbf')];
  const rotation = (provider: string) => ({
    model_name: provider,
    providers: [{ provider_id: provider, models: [{ name: 'chat-model', weight: 1 }] }],
  });
  const node = lab.node('aisbf-3');
  node.setup.put('split', (setup) => ({
    ...setup,
    rotations: { ...setup.rotations, 'chat-quick': rotation('beta'), 'chat-thorough': rotation('gamma') },
  }));
  await node.restart();
  await cp(join(node.home, '.aisbf'), join(place.folder, 'aisbf'), { recursive: true });
  await lab.upstreams.select('alpha', 'chat-thorough');
  const { nodes, identities } = parse(lab.clusterFile);
  const specs = [
    { name: 'bird', as: 'ops', chat: { model: 'autoselect:chat-default', prompt: 'Which bird?' }, expect: { content: 'heron' } },
  ];
  await place.write('aisbf-check.yaml', stringify({ nodes: nodes.slice(2), identities, specs, allow: ['spends'] }));
  await place.runWith(lab.env, 'gate', '--spec', 'bird', '--record', 'run.ndjson');
  node.setup.drop('split');
  await node.restart();
  await lab.reset();

  const { stdout, stderr } = await place.run('reproduce', 'run.ndjson', '--engine', 'native', '--out', 'repro', '--config', 'aisbf');
  expect(stdout, stderr).toMatch(/"gamma\/chat-model" returns the recorded answer.*takes "chat-thorough"/s);

  const recorded: unknown = JSON.parse(await readFile(join(place.folder, 'repro/regression.json'), 'utf8'));
  const options = { config, from: place.folder, specs: readSpecs(join(place.folder, 'repro'), 'regression.yaml'), recorded };
  const { rotations } = JSON.parse(await readFile(join(place.folder, 'aisbf/rotations.json'), 'utf8'));
  await place.write('aisbf/aisbf.json', JSON.stringify({ classify_nsfw: true }));
  for (const [changed, status] of [
    ['chat-quick', 'failed'],
    ['chat-thorough', 'passed'],
  ] as const) {
    await place.write('aisbf/rotations.json', JSON.stringify({ rotations: { ...rotations, [changed]: rotation('alpha') } }));
    await using written = await startLab(labOnFiles({ ...options, engine: 'native', nodeKind: 'fake' }));
    expect(await runSpec(written, 'bird')).toEqual({
      status,
      report: expect.stringMatching(/--node-kind real.*no local model for classify_nsfw/s),
    });
  }
});

test('searches for a fault if the routes do not explain the failure, and says if the time ran out', async () => {
  await using _fault = await lab.inject('node-errors', { on: 'aisbf-3' });
  await recordFailure('support answers');
  const hurried = await reproduce('--within', '0.00001');
  expect(hurried, hurried.stderr).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(/^NOT REPRODUCED: the time ran out/) });
  const { stdout, stderr } = await reproduce();
  expect(stdout, stderr).toContain('REPRODUCED with the fault node-errors:aisbf-3');
});

test('gives a node its recorded route, which no fault of the lab has', async () => {
  const drifted = { model_name: 'chat-quick', providers: [{ provider_id: 'beta', models: [{ name: 'fast', weight: 1 }] }] };
  lab.node('aisbf-2').setup.put('drift', (setup) => ({ ...setup, rotations: { ...setup.rotations, 'chat-quick': drifted } }));
  await lab.node('aisbf-2').restart();
  await recordFailure('data stays with us', 'alpha greets');
  const { exitCode, stdout, stderr } = await reproduce();
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toContain('aisbf-2 has rotation chat-quick with beta/fast');
  expect(stdout).toContain('2 of 2 failures');

  await using written = await startLab({ ...(await labFrom(join(workspace.folder, 'repro'))), engine: 'native' });
  const { findings } = await written.diagnose({ checks: ['specs'] });
  expect(findings).toMatchObject([{ suspects: { node: ['aisbf-2'] }, specs: ['data stays with us', 'alpha greets'] }]);
});
