import { readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { labFrom } from '../../packages/lab/src/uses/reproduce/index.js';
import { aProjectWithSpecs } from './reproduce-specs.suite.js';
import { runWrittenTest } from './written-test.js';

const NODE_MODULES = join(import.meta.dirname, '../../node_modules');

const { lab, workspace, recordFailure, reproduce } = await aProjectWithSpecs();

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
