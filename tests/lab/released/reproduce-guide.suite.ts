import { readFile, rename, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { aWorkspace, inChildProcess, type Workspace } from '../../cli/command-line.js';

const root = join(import.meta.dirname, '../../..');
const guide = await readFile(join(root, 'docs/reproduce.md'), 'utf8');

const shown = (pattern: string): string => new RegExp(pattern, 'ms').exec(guide)?.[1] ?? expect.unreachable(`The guide lacks ${pattern}`);
const block = (language: string): string => shown(`^\`{3}${language}\n(.*?)^\`{3}`);
const command = (start: string): readonly string[] => shown(`^ {4}(?:npx )?(${start}.*?)$`).split(' ');

// Released nodes start slowly, so one set of files has all three bugs, each in a rotation of its own.
const OTHER_SPECS = [
  {
    name: 'the bot greets',
    as: 'ops',
    chat: { model: 'rotation:greeter', prompt: 'Good day' },
    expect: { content: { contains: 'Welcome' } },
  },
  {
    name: 'the agent looks up the order',
    as: 'ops',
    chat: {
      model: 'rotation:agent',
      prompt: 'Where is order 4711?',
      tools: [{ type: 'function', function: { name: 'get_order', parameters: { type: 'object' } } }],
    },
    expect: { toolCall: 'get_order' },
  },
];

const MODELS = [
  { when: { provider: 'main' }, text: 'Welcome. You have 30 days.' },
  { toolCall: { name: 'get_order' } },
  { text: 'I do not know.' },
];

const provider = (id: string, type = 'kilo') => ({
  id,
  name: id,
  type,
  endpoint: `http://${id}.example${type === 'kilo' ? '/v1' : ''}`,
  api_key_required: type === 'kilo',
  api_key: 'set-on-deployment',
  models: [{ name: 'chat' }],
});

const rotation = (name: string, weights: Readonly<Record<string, number>>) => ({
  model_name: name,
  providers: Object.entries(weights).map(([id, weight]) => ({ provider_id: id, models: [{ name: 'chat', weight }] })),
});

async function writeFiles(project: Workspace, hasBugs: boolean): Promise<void> {
  for (const folder of ['aisbf', 'second-node']) {
    const local = provider('local', hasBugs ? 'ollama' : 'kilo');
    const providers = { main: provider('main'), spare: provider('spare'), cloud: provider('cloud'), local };
    const rotations = {
      support: rotation('support', { main: 10, spare: hasBugs ? 50 : 5 }),
      greeter: rotation('greeter', hasBugs && folder === 'second-node' ? { spare: 1 } : { main: 1 }),
      agent: rotation('agent', { cloud: 10, local: 5 }),
    };
    await project.write(`${folder}/providers.json`, JSON.stringify({ providers }));
    await project.write(`${folder}/rotations.json`, JSON.stringify({ rotations }));
  }
}

test("the guide's test is red and then green: a wrong weight, one node's file, and a spare that loses tools", async () => {
  await using project = await aWorkspace(inChildProcess);
  const path = (name: string): string => join(project.folder, name);
  // Vitest loads an installed package as it is, and would take seconds to transform these linked ones.
  const settings = { NO_COLOR: '1', VITEST_MODULE_DIRECTORIES: 'dist' };
  const run = ([program = '', ...words]: readonly string[], env = {}) =>
    execa(path(`node_modules/.bin/${program}`), words, { cwd: project.folder, env: { ...settings, ...env }, reject: false, all: true });
  await symlink(join(root, 'node_modules'), path('node_modules'));
  await writeFiles(project, true);
  await project.write('specs/ticket.curl', block('bash'));
  await project.write('specs/returns.yaml', block('yaml') + stringify(OTHER_SPECS));
  {
    const config = [path('aisbf'), `aisbf-2=${path('second-node')}`];
    await using cluster = await startLab({ nodes: 2, engine: 'native', nodeKind: 'real', config, script: MODELS });
    await cluster.upstreams.behave('cloud', { kind: 'status', status: 503 });
    await project.write('aisbf-check.yaml', `${cluster.clusterFile}specs: [specs/returns.yaml]\n`);
    const diagnosed = await run(command('aisbf-check diagnose'), cluster.env);
    expect(diagnosed.exitCode, diagnosed.all).toBe(1);
  }

  const reproduced = await run([...command('aisbf-check reproduce'), '--config', 'aisbf-2=second-node', '--node-kind', 'real']);
  expect(reproduced.exitCode, reproduced.all).toBe(0);
  for (const text of block('text').split(/\n| {2,}|\.{3}/)) expect(reproduced.stdout).toContain(text);
  // The failure is replayed if a chat of the run showed it, and inferred if the spare hid it.
  expect(reproduced.stdout).toMatch(/"cloud\/chat" (returns the recorded 503|fails this request)/);

  const red = await run(command('vitest run'));
  expect(red.all).toMatch(/Tests +3 failed \(3\)/);
  for (const reason of [/on aisbf-1.*30 days/, /on aisbf-2.*Welcome/, /on aisbf-1.*get_order/, /the node dropped tools/])
    expect(red.all).toMatch(reason);
  expect(red.all).not.toMatch(/on aisbf-1.*Welcome/);

  await writeFiles(project, false);
  await rename(path('tests/returns'), path('tests/returns-moved'));
  // Earlier versions printed a file filter in place of --config.
  const green = await run([...command('vitest run').slice(0, -2), 'tests/returns']);
  expect(green.all).toMatch(/Tests +3 passed \(3\)/);
  expect(green.exitCode).toBe(0);
});
