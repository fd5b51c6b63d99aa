import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DRILL_FILES } from '../../packages/lab/src/commands/drill-run.js';
import type { DrillReport } from '../../packages/lab/src/uses/drill/report.js';

const ROOT = join(import.meta.dirname, '../..');
const BIN = join(ROOT, 'packages/aisbf-check/bin/aisbf-check.js');
const DELETED = '- { name: deleted, as: ops, severity: warning, chat: { model: "rotation/deleted", prompt: hi } }';
const TYPO = '- { name: typo, as: ops, chat: { model: "rotation/typo", prompt: hi } }';
const ONLY_ALPHA =
  '- { name: only alpha, as: ops, chat: { model: "rotation/support", prompt: who }, expect: { content: { contains: alpha } } }';
const SCRIPT = '- { when: { provider: beta, contains: who }, text: beta }';

let folder: string;
let result: { exitCode?: number | undefined; stdout: string; stderr: string };
let report: DrillReport;

const read = (name: string): Promise<string> => readFile(join(folder, name), 'utf8');
const row = (name: string) => report.rows.find((candidate) => candidate.name === name);
const cell = (name: string, outage: string) => row(name)?.cells.find((candidate) => candidate.outage === outage);
const notSurvived = (name: string) => row(name)?.cells.flatMap(({ status, outage }) => (status === 'pass' ? [] : [outage]));

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "the team's "));
  await cp(join(ROOT, 'examples/pull-request'), folder, { recursive: true });
  await writeFile(join(folder, 'aisbf-check.yaml'), (await read('aisbf-check.yaml')).replace('survives: [node]', 'survives: [provider]'));
  await writeFile(join(folder, 'specs/with-flaws.yaml'), [DELETED, TYPO, ONLY_ALPHA].join('\n'));
  await writeFile(join(folder, 'script.yaml'), SCRIPT);
  const { rotations } = JSON.parse(await read('aisbf/rotations.json'));
  const providers = [rotations.support.providers[0], { provider_id: 'beta', models: [{ name: 'retired', weight: 1 }] }];
  await writeFile(
    join(folder, 'aisbf/rotations.json'),
    JSON.stringify({ rotations: { ...rotations, typo: { model_name: 'typo', providers } } }),
  );
  const words = ['drill', '--config', join(folder, 'aisbf'), '--engine', 'native', '--script', 'script.yaml'];
  result = await execa(process.execPath, [BIN, ...words], { cwd: folder, reject: false });
  expect(result.stderr).toContain('Wrote');
  report = JSON.parse(await read('reports/drill.json'));
});

afterAll(() => rm(folder, { recursive: true, force: true }));

test('measures each route and spec in each outage', () => {
  expect(notSurvived('route support')).toEqual(['alpha 429', 'alpha hangs', 'MySQL down']);
  expect(notSurvived('no answer comes from staging')).toEqual(notSurvived('route support'));
  expect(notSurvived('route chat-default')).toEqual(['gamma down', 'gamma 429', 'gamma hangs']);
  expect(cell('route support', 'alpha down')).toMatchObject({ required: true, servedBy: ['beta/chat'] });
  expect(cell('route support', 'alpha 429')).toMatchObject({ required: false, streamed: true, httpStatus: 429 });
});

test('drill.json keeps the fields that it had in 2711c907', async () => {
  const fieldsOf = (value: unknown, path = ''): readonly string[] =>
    typeof value === 'object' && value !== null
      ? Object.entries(value).flatMap(([key, item]) => fieldsOf(item, Array.isArray(value) ? `${path}[]` : `${path}.${key}`))
      : [`${path}: ${typeof value}`];
  const released = JSON.parse(await readFile(join(ROOT, 'fixtures/released/2711c907/drill/drill.json'), 'utf8'));
  expect(fieldsOf(report)).toEqual(expect.arrayContaining([...new Set(fieldsOf(released))]));
});

test('a spec has a result of its own, whatever its route gets', () => {
  expect(cell('only alpha', 'alpha down')).toMatchObject({ status: 'fail', failure: 'expectation' });
  expect(cell('only alpha', 'alpha down')?.command).toContain('--script script.yaml');
});

test('a spare rejects a model that providers.json does not list', () => {
  expect(cell('typo', 'alpha down')).toMatchObject({ httpStatus: 429, advice: expect.stringContaining('beta/retired') });
  expect(report.unknownNames).toContainEqual(expect.stringContaining('Did you mean beta/chat?'));
  expect(cell('typo', 'alpha down')?.command).toContain('--fault outage-unlisted-models:beta');
});

test('a spec for a rotation that no file has fails without an outage', () => {
  expect(row('deleted')).toMatchObject({ healthy: { status: 'fail', httpStatus: 400 }, cells: [] });
});

test('only the unmet requirement fails the drill, and it gets advice', async () => {
  expect(result.exitCode).toBe(1);
  expect(result.stdout).toContain('support is only named as "fallback"');
  expect(result.stdout).toMatch(/^Required, but not met.*\n✗ autoselect\/chat-default \(gamma down\)\n/);
  expect(result.stdout).toContain('FAIL  1 of 11 required outage tests failed.\n');
  expect((await read('reports/drill.xml')).match(/<failure/g)).toHaveLength(1);
  expect(await read('reports/drill.md')).toContain('| ✗ streams 429 | ✗ no answer |');
});

test.each(DRILL_FILES)('the next drill recognises $name as its own, and so replaces it', async ({ name, signature }) => {
  expect(await read(`reports/${name}`)).toMatch(signature);
});

test('the table gives a route its own providers, and a spec only where it differs', () => {
  expect(result.stdout).toMatch(
    /rotation\/support +alpha +✓ beta +✗ streams 429 +✗ no answer\n +beta +✓ alpha +✓ alpha +✓ alpha\n +only alpha +alpha +✗/,
  );
  expect(result.stdout).not.toMatch(/^ +no answer comes from staging/m);
  expect(result.stdout).toContain('\na node down  ✓ for all\n');
  expect(result.stderr).toMatch(/\[1\/17\] no outage \(about \d.* left\)\n.*\[2\/17\] alpha down/);
});

test('names the specs that notice each symptom, in the files only', async () => {
  expect(result.stdout).not.toContain('playbook');
  expect(await read('reports/drill.md')).toContain('Your specs notice 4');
  const ofUser = ['route support', 'orders stay with our providers', 'no answer comes from staging'];
  expect(report.symptoms.map(({ noticedBy }) => noticedBy)).toEqual([
    expect.arrayContaining([...ofUser, 'route chat-default']),
    ofUser,
    ['no answer comes from staging'],
    ofUser,
  ]);
});

test('the command of a failed cell shows the failure', async () => {
  const command = cell('route support', 'alpha 429')?.command?.replace(/^aisbf-check/, '"$0" "$1"') ?? '';
  const { stdout } = await execa('sh', ['-c', command, process.execPath, BIN], { cwd: folder });
  expect(stdout).toMatch(/^HTTP\/1.1 429/);
});
