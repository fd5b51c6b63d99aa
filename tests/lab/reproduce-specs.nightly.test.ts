import { cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mapValues, omit } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { labOnFiles, readSpecs, runSpec } from '../../packages/lab/src/uses/reproduce/index.js';
import { aWorkspace } from '../cli/command-line.js';
import { inWorkspace } from './in-workspace.js';
import { aProjectWithSpecs } from './reproduce-specs.suite.js';

const { lab, workspace, recordFailure, reproduce } = await aProjectWithSpecs();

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
  await lab.upstreams.behave('beta', { kind: 'status', status: 503 });
  const gate = await workspace.runWith(lab.env, 'gate', '--quick', '--cluster', 'small.yaml', '--record', 'run.ndjson');
  await lab.reset();
  expect(gate.stdout, gate.stderr).toMatch(/✗ first.*2 specs: 1 failed/s);

  const config = [join(lab.node('aisbf-1').home, '.aisbf')];
  const { stdout, stderr } = await reproduce('--config', ...config);
  expect(stdout, stderr).toMatch(/^REPLAYED .*the node dropped cache.*returns the recorded 503/s);

  const recorded: unknown = JSON.parse(await readFile(join(workspace.folder, 'repro/regression.json'), 'utf8'));
  const specsOfTest = readSpecs(join(workspace.folder, 'repro'), 'regression.yaml');
  await using written = await startLab(labOnFiles({ config, from: workspace.folder, specs: specsOfTest, recorded, engine: 'native' }));
  expect(await runSpec(written, 'logged')).toEqual({ status: 'failed', report: expect.stringMatching(/503.*dropped cache/s) });
  expect(JSON.stringify((await written.upstreams.requests('beta')).map(({ body }) => body))).toContain('{{name}} a');
});

describe('a provider that rejects its key', () => {
  const files = join(lab.node('aisbf-1').home, '.aisbf');
  const specOn = (provider: string) => ({
    name: provider,
    as: 'ops',
    chat: { model: `${provider}/chat-model`, prompt: `Which bird does ${provider} know?` },
    expect: { content: 'heron' },
  });

  async function record(...providers: readonly string[]): Promise<void> {
    const { nodes, identities } = parse(lab.clusterFile);
    await workspace.write('key.yaml', stringify({ nodes: nodes.slice(0, 1), identities, specs: providers.map(specOn), allow: ['spends'] }));
    const gate = await workspace.runWith(lab.env, 'gate', '--quick', '--cluster', 'key.yaml', '--record', 'run.ndjson');
    await lab.reset();
    expect(gate.exitCode, gate.stdout + gate.stderr).toBe(1);
  }

  async function reproduceInto(folder: string, config: string) {
    const { exitCode, stdout } = await workspace.run('reproduce', 'run.ndjson', '--out', folder, '--config', config, '--json');
    const result: unknown = JSON.parse(stdout);
    return { exitCode, result };
  }

  const noTest = [expect.stringMatching(/^"beta": .*never has your keys.*aisbf-check replay$/)];

  test('gets no test, and the reason points to replay', async () => {
    await lab.upstreams.behave('beta', { kind: 'status', status: 401 });
    await record('beta');
    expect(await reproduceInto('only-key', files)).toMatchObject({ exitCode: 0, result: { outcome: 'replayed', test: null, noTest } });
    expect(await readdir(workspace.folder)).not.toContain('only-key');
  });

  test('leaves another spec its test, which says what it can see', async () => {
    await lab.upstreams.behave('beta', { kind: 'status', status: 401 });
    await record('beta', 'gamma');
    const edit = 'another provider, model or endpoint in place of "gamma/chat-model"';
    expect(await reproduceInto('beside-key', files)).toMatchObject({
      exitCode: 0,
      result: { outcome: 'replayed', noTest, reactsTo: expect.arrayContaining([expect.stringContaining(edit)]) },
    });
    const written = await readFile(join(workspace.folder, 'beside-key/regression.test.ts'), 'utf8');
    expect(written).toContain("const tested = [ 'gamma' ];");
    expect(written.slice(0, written.indexOf('\nimport'))).toMatch(new RegExp(`${edit}.*sees no other repair`, 's'));
    expect(await readFile(join(workspace.folder, 'beside-key/regression.json'), 'utf8')).not.toContain('"status": 401');
  });

  test('keeps the test if the files lack the key', async () => {
    const node = lab.node('aisbf-1');
    node.setup.put('no-key', (setup) => ({
      ...setup,
      providers: mapValues(setup.providers, (provider, id) =>
        id === 'beta' ? { ...omit(provider, ['api_key']), api_key_required: true } : provider,
      ),
    }));
    await node.restart();
    await cp(files, join(workspace.folder, 'keyless'), { recursive: true });
    await record('beta');
    node.setup.drop('no-key');
    await node.restart();
    const { stdout, stderr } = await reproduce('--config', 'keyless');
    expect(stdout, stderr).toMatch(/^REPRODUCED .*test it .*runs on your files as they are now/s);
  });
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
