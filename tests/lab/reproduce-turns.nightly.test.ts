// A team tries several repairs on the test that `reproduce --config` wrote. The provider `local` has the type ollama, and so gets no tools.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { labOnFiles, runSpec } from '../../packages/lab/src/uses/reproduce/index.js';
import { aWorkspace, inChildProcess, type Workspace } from '../cli/command-line.js';
import { provider, rotation } from '../support/team-labs.js';
import { inWorkspace } from './in-workspace.js';

const tools = [{ type: 'function', function: { name: 'find_parcel', parameters: { type: 'object' } } }];
const step = (id: string) => ({
  chat: { model: `rotation/${id}`, prompt: 'Where is my parcel?', tools },
  expect: { toolCall: { name: 'find_parcel' } },
});
const greeting = (id: string) => ({ chat: { model: `rotation/${id}`, prompt: 'Good morning' } });
const timedGreeting = (id: string) => ({ ...greeting(id), expect: { maxLatencyMs: 60_000 } });

let project: Workspace;
let printed: string;
const writeRotations = (rotations: object) => project.write('aisbf/rotations.json', JSON.stringify({ rotations }));

beforeAll(async () => {
  // `lab` starts its command with the path of the running program.
  project = await aWorkspace((words, cwd, env) => (words[0] === 'lab' ? inChildProcess : inWorkspace)(words, cwd, env));
  const local = provider('local', { type: 'ollama', endpoint: 'http://local.invalid:11434', api_key_required: false });
  const providers = { ...provider('north'), ...provider('south'), ...provider('west'), ...local };
  await project.write('aisbf/providers.json', JSON.stringify({ providers }));
  await writeRotations(rotation('desk', { local: 5, north: 1 }));
  const cluster = {
    nodes: [{ id: 'n1', url: 'http://n1.invalid:17765' }],
    identities: [{ id: 'ops', kind: 'global', token: `\${OPS_TOKEN}` }],
    specs: [{ name: 'parcel', as: 'ops', ...step('desk') }],
  };
  await project.write('aisbf-check.yaml', JSON.stringify(cluster));
  await project.run(
    ...'lab --engine native --cluster aisbf-check.yaml --config aisbf -- gate --check specs --record bug.ndjson'.split(' '),
  );
  const { exitCode, stdout, stderr } = await project.run(...'reproduce bug.ndjson --config aisbf --engine native --out ticket'.split(' '));
  expect(exitCode, stdout + stderr).toBe(0);
  printed = stdout;
});
afterAll(() => project?.[Symbol.asyncDispose]());

test('the printed command starts the lab of the test', async () => {
  const command = /start it +aisbf-check (.*?) +#/.exec(printed)?.[1];
  expect(command).toBe('lab --engine native --from ticket --config aisbf');
  await writeRotations(rotation('desk', { local: 5, north: 1 }));
  const { exitCode, stdout, stderr } = await project.run(...`${command} -- gate --check specs`.split(' '));
  expect(stdout, stderr).toContain('find_parcel');
  expect(exitCode).toBe(1);
});

test('the test stays red while the bad member has a turn, and is green once it has none', async () => {
  const diluted = { north: 5, south: 5, west: 5, local: 5 };
  // Each case has a rotation of its own, so that they share one lab and each begins with the first member.
  const cases = [
    ['diluted', diluted, step, 'failed'],
    ['forgiving', diluted, (id: string) => ({ ...step(id), passes: '1 of 3' }), 'failed'],
    ['timed', diluted, (id: string) => ({ steps: [step(id), timedGreeting(id)], passes: '1 of 3' }), 'failed'],
    ['cached', diluted, (id: string) => ({ ...step(id), cache: 'allow' }), 'failed'],
    ['steps', diluted, (id: string) => ({ steps: [step(id), greeting(id)] }), 'failed'],
    ['spare', { ...diluted, local: 1 }, step, 'passed'],
    ['removed', { north: 5, south: 5 }, (id: string) => ({ steps: [step(id), greeting(id)] }), 'passed'],
    ['skipped', { north: 5, misspelt: 5 }, step, 'passed'],
  ] as const;
  await writeRotations(Object.assign({}, ...cases.map(([id, weights]) => rotation(id, weights))));
  const specs = cases.map(([name, , keysFor]) => ({ name, as: 'ops', ...keysFor(name) }));
  const recorded: unknown = JSON.parse(await readFile(join(project.folder, 'ticket/regression.json'), 'utf8'));
  await using lab = await startLab(labOnFiles({ config: ['aisbf'], from: project.folder, specs, recorded, engine: 'native' }));
  for (const [name, , , expected] of cases) {
    const { status, report } = await runSpec(lab, name);
    expect.soft(status, report).toBe(expected);
    expect.soft(/"local\/local-model" got .*dropped tools/s.test(report), report).toBe(expected === 'failed');
    expect.soft(report.includes('untested'), report).toBe(name === 'skipped');
  }
});
