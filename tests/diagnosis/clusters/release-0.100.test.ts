import { join } from 'node:path';
import type { Document } from 'aisbf-check/runs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { aWorkspace, type Workspace } from '../../cli/command-line.js';
import { provider, rotation } from '../../support/team-labs.js';

const PROVIDERS = {
  ...provider('main', { models: [{ name: 'main-model' }, { name: 'retired' }] }),
  ...provider('spare'),
  ...provider('paid'),
};
const ROTATIONS = {
  ...rotation('support', { main: 10, spare: 5 }),
  ...rotation('solo', { main: 1 }),
  ...rotation('unused', { paid: 1 }),
  old: { model_name: 'old', providers: [{ provider_id: 'main', models: [{ name: 'retired', weight: 1 }] }] },
};

let project: Workspace;
let lab: Lab;

beforeAll(async () => {
  project = await aWorkspace();
  await project.write('aisbf/providers.json', JSON.stringify({ providers: PROVIDERS }));
  await project.write('aisbf/rotations.json', JSON.stringify({ rotations: ROTATIONS }));
  lab = await startLab({ nodes: 2, engine: 'native', config: join(project.folder, 'aisbf'), release: '0.100.0' });
});
afterAll(async () => {
  await lab?.stop();
  await project?.[Symbol.asyncDispose]();
});

const run = (...args: string[]) => project.runWith({ OPS: lab.token('ops'), BOT: lab.token('admin') }, ...args);

async function declare(models: readonly string[]): Promise<void> {
  const cluster = {
    nodes: lab.nodes.map(({ id, url }) => ({ id, url })),
    entry: { url: lab.balancer.url },
    identities: [
      { id: 'ops', kind: 'global', token: `\${OPS}` },
      { username: 'admin', role: 'admin', token: `\${BOT}` },
    ],
    specs: models.map((model, index) => ({ name: `topic ${index}`, as: 'admin', chat: { model, prompt: `topic ${index}` } })),
  };
  await project.write('aisbf-check.yaml', JSON.stringify(cluster));
}

async function reportOn(models: readonly string[], command = ['gate', '--allow', 'spends']) {
  await declare(models);
  const document: Document = JSON.parse((await run(...command, '--quick', '--json')).stdout);
  const said = document.findings.map(({ severity, id, culprits }) => `${severity} ${id}: ${culprits.map(({ level }) => level).join(', ')}`);
  return { ...document, said };
}

const verify = () => run('contract', 'verify', '--url', lab.node('aisbf-1').url, '--token', `\${OPS}`);

/** An application sends one chat that the only member of the rotation denies. */
async function lock(route: string, nodes: readonly string[]): Promise<void> {
  await lab.upstreams.script([{ when: { contains: 'forbidden' }, status: 403 }]);
  for (const node of nodes) {
    const response = await fetch(`${lab.node(node).url}/api/v1/chat/completions`, {
      method: 'POST',
      headers: { authorization: `Bearer ${lab.token('ops')}`, 'content-type': 'application/json' },
      body: JSON.stringify({ model: `rotation/${route}`, messages: [{ role: 'user', content: `forbidden on ${node}` }] }),
    });
    expect(await response.text()).toContain('403');
  }
}

test('a healthy cluster has no finding, and no remark on its release', async () => {
  const report = await reportOn(['rotation/support']);
  expect(report).toMatchObject({ exitCode: 0, said: [] });
  expect(JSON.stringify(report.remarks ?? [])).not.toContain('judged as');
});

describe('a provider that no test needs is locked on one node', () => {
  beforeAll(() => lock('unused', ['aisbf-1']));
  afterAll(() => lab.reset());

  test('the gate is green, with a warning whose advice ends the lock', async () => {
    const report = await reportOn(['rotation/support']);
    expect(report).toMatchObject({ exitCode: 0, said: ['warning provider-locked: aisbf-1, paid'] });
    expect(report.findings[0]?.firstCheck).toContain('stop the node, delete ~/.aisbf/needs_reauth.json');
  });

  test('doctor takes the node for a working one, and names the lock', async () => {
    await declare([]);
    const { stdout } = await run('doctor');
    expect(stdout).toMatch(/node aisbf-1.*responds to \/health/);
    expect(stdout).toMatch(/provider paid.*aisbf-1 has locked it/);
  });

  test('contract verify finds no difference', async () => {
    expect(await verify()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('behaves like AISBF 0.100.0') });
  });
});

describe('the first choice is locked on one node', () => {
  beforeAll(() => lock('solo', ['aisbf-2']));
  afterAll(() => lab.reset());

  test('that node and provider are the suspects, and no cooldown is claimed', async () => {
    const report = await reportOn(['rotation/support']);
    expect(report).toMatchObject({ exitCode: 1, said: ['error provider-locked: aisbf-2, main'] });
    expect(report.findings[0]?.firstCheck).not.toContain('cooldown');
  });

  test.each([
    ['rotation/solo', 'error'],
    ['rotation/support', 'warning'],
  ])('a run without chats reports it for %s as %s', async (model, severity) => {
    expect((await reportOn([model], ['diagnose'])).said).toEqual([`${severity} provider-locked: aisbf-2, main`]);
  });
});

describe('the first choice is locked on every node', () => {
  beforeAll(() => lock('solo', ['aisbf-1', 'aisbf-2']));
  afterAll(() => lab.reset());

  test.each([
    ['rotation/solo', 1, 'error'],
    ['rotation/support', 0, 'warning'],
  ])('the gate of %s exits with %i', async (model, exitCode, severity) => {
    const report = await reportOn([model]);
    expect(report).toMatchObject({ exitCode, said: [`${severity} provider-locked: main`] });
    expect(JSON.stringify(report.remarks ?? [])).not.toContain('into cooldown');
  });
});

test.each([
  ['a wrong key', { status: 401 }, ['main/main-model'], 1, 'error provider-rejects-calls: main'],
  ['an outage', { status: 500 }, ['main/main-model'], 1, 'error provider-down: main'],
  ['a retired model', { status: 404, model: 'retired' }, ['rotation/support', 'rotation/old'], 1, 'error provider-rejects-calls: main'],
  ['a 404 for a direct chat', { status: 404 }, ['main/main-model'], 1, 'error provider-rejects-calls: main'],
  [
    'a 400 for one spec',
    { status: 400, contains: 'topic 1' },
    ['rotation/support', 'rotation/support'],
    0,
    'warning provider-rejects-calls: main',
  ],
])('%s gets the finding that it gets on earlier releases', async (_name, { status, ...when }, models, exitCode, finding) => {
  await using _reset = { [Symbol.asyncDispose]: () => lab.reset() };
  await lab.upstreams.script([{ when: { provider: 'main', ...when }, status }]);
  expect(await reportOn(models)).toMatchObject({ exitCode, said: [finding] });
});

test('a provider that the nodes do not list stays unknown', async () => {
  const { exitCode, said } = await reportOn(['mian/main-model']);
  expect(exitCode).toBe(1);
  expect(said).toEqual(['error route-missing: mian/main-model']);
});

test('a row of the old switch is an error, and the advice names the switch in the rotation', async () => {
  const table = `${lab.spec.environments.production.schema}.provider_manual_disabled`;
  await using _row = { [Symbol.asyncDispose]: async () => void (await lab.mysql.root(`DELETE FROM ${table}`)) };
  await lab.mysql.root(`INSERT INTO ${table} (user_id, provider_id) VALUES (NULL, 'paid')`);
  const { findings } = await lab.diagnose({ checks: ['shared-database'] });
  const advice = expect.stringContaining('set "enabled": false in its entry of each rotation');
  expect(findings).toMatchObject([{ id: 'disabled-provider-ignored', severity: 'error', firstCheck: advice }]);
  expect(JSON.stringify(findings)).not.toContain('cache.type');
});

describe('a release that is newer than the known ones', () => {
  const LINE = /AISBF 0\.101\.0 is newer than aisbf-check knows, and was judged as\s+0\.100\.0/;

  beforeAll(async () => {
    for (const node of lab.nodes) node.setup.put('next', (setup) => ({ ...setup, release: '0.101.0' }));
    await Promise.all(lab.nodes.map((node) => node.restart()));
  });

  test('is green, and the report and doctor say as which release it was judged', async () => {
    const report = await reportOn(['rotation/support']);
    expect(report).toMatchObject({ exitCode: 0, said: [] });
    expect(report.remarks).toContainEqual(expect.stringMatching(LINE));
    expect((await run('doctor')).stdout).toMatch(LINE);
  });

  test('passes contract verify, which names the unknown version', async () => {
    const { stdout, exitCode } = await verify();
    expect(stdout).toContain('it reports a version that is none of');
    expect(stdout).not.toContain('✗');
    expect(exitCode).toBe(0);
  });
});
