import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { planDrill } from '../../packages/lab/src/uses/drill/plan.js';
import { runDrill } from '../../packages/lab/src/uses/drill/run-drill.js';
import { aWorkspace, inChildProcess, type Workspace } from '../cli/command-line.js';
import { provider } from '../support/team-labs.js';

const RELEASE = '0.100.0';

const entry = (id: string, weight: number, fields: object = {}) => ({
  provider_id: id,
  models: [{ name: `${id}-model`, weight }],
  ...fields,
});
const ROTATIONS = {
  old: { model_name: 'old', providers: [entry('main', 10), entry('spare', 1, { enabled: false })] },
  safe: { model_name: 'safe', providers: [entry('spare', 10, { last_resort: true }), entry('main', 1)] },
};

async function writeFiles(project: Workspace, limit = 0): Promise<string> {
  const providers = { ...provider('main', { client_rate_limit_rph: limit }), ...provider('spare') };
  await project.write('aisbf/providers.json', JSON.stringify({ providers }));
  await project.write('aisbf/rotations.json', JSON.stringify({ rotations: ROTATIONS }));
  return join(project.folder, 'aisbf');
}

async function drillOf(project: Workspace, release: string, specs: readonly object[] = []) {
  const routes = Object.keys(ROTATIONS).map((id) => ({ id, model: `rotation/${id}`, survives: ['provider'] }));
  const identities = [{ id: 'ops', kind: 'global', token: `\${OPS}` }];
  await project.write('aisbf-check.yaml', JSON.stringify({ nodes: ['http://node.invalid'], identities, routes, specs }));
  const options = { config: await writeFiles(project, 1), cluster: join(project.folder, 'aisbf-check.yaml'), release };
  const script = [{ when: { provider: 'main', contains: 'forbidden' }, status: 403 }];
  const report = await runDrill(await planDrill({ ...options, script, engine: 'native', only: ['provider'] }));
  const cell = (row: string, outage: string) => report.rows.find(({ name }) => name === row)?.cells.find((one) => one.outage === outage);
  return { report, cell };
}

test('a drill fails a route whose only spare is disabled, and neither a lock nor a limit changes another result', async () => {
  await using project = await aWorkspace();
  const { report, cell } = await drillOf(project, RELEASE, [
    { name: 'denied', as: 'ops', chat: { model: 'rotation/safe', prompt: 'forbidden' } },
    ...['one', 'two'].map((name) => ({ name, as: 'ops', chat: { model: 'main/main-model', prompt: name } })),
  ]);
  expect(cell('route old', 'main down')).toMatchObject({ status: 'fail', advice: expect.stringContaining('spare has "enabled": false') });
  expect(cell('route safe', 'main down')).toMatchObject({ status: 'pass', servedBy: ['spare/spare-model'] });
  for (const row of ['route old', 'route safe', 'one', 'two']) expect(cell(row, 'spare down'), row).toMatchObject({ status: 'pass' });
  expect(report.exitCode).toBe(1);
});

test('a drill on an older release passes that route, and says that the release ignores the key', async () => {
  await using project = await aWorkspace();
  const { report, cell } = await drillOf(project, '0.99.87');
  expect(cell('route old', 'main down')).toMatchObject({ status: 'pass', servedBy: ['spare/spare-model'] });
  expect(report.notes).toContainEqual(expect.stringMatching(/^AISBF 0\.99\.87 ignores "enabled": false.*: spare in old\.$/));
  expect(report.exitCode).toBe(0);
});

test('reproduce takes the release from the record, on which a disabled member does not serve', async () => {
  await using project = await aWorkspace(inChildProcess);
  const config = await writeFiles(project);
  const onlyDisabled = { old: { model_name: 'old', providers: [entry('main', 1, { enabled: false })] }, safe: ROTATIONS.safe };
  await project.write('aisbf/rotations.json', JSON.stringify({ rotations: onlyDisabled }));
  {
    await using cluster = await startLab({ nodes: 1, engine: 'native', config, release: RELEASE });
    const spec = '{ name: greets, as: admin, chat: { model: "rotation:old", prompt: Good day } }';
    // The run must learn the release from the nodes.
    await project.write('aisbf-check.yaml', `${cluster.clusterFile.replace(/^release: .*\n/m, '')}specs: [${spec}]\n`);
    const diagnosed = await project.runWith(cluster.env, 'diagnose', '--spec', 'greets', '--record', 'run.ndjson');
    expect(diagnosed.exitCode, diagnosed.stdout).toBe(1);
  }
  const { stdout, stderr, exitCode } = await project.run(
    'reproduce',
    'run.ndjson',
    '--config',
    'aisbf',
    '--engine',
    'native',
    '--out',
    'repro',
  );
  expect([exitCode, stdout], stderr).toEqual([0, expect.stringContaining('REPRODUCED with your files')]);
  expect(stderr).toMatch(/^reproduce: AISBF 0\.100\.0 is not on PyPI\. .* --python\. Without it, the lab has only fake nodes/);
  expect(JSON.parse(await readFile(join(project.folder, 'repro', 'regression.json'), 'utf8')).spec.release).toBe(RELEASE);
});
