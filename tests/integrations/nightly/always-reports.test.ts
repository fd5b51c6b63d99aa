import { mkdir, readdir, rm, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { aWorkspace, inChildProcess, type inThisProcess } from '../../cli/command-line.js';
import { startTinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { CLOSED_URL } from '../../support/closed-url.js';
import { startReceivers } from './receivers.js';

const TOOL = join(import.meta.dirname, '../../../packages/aisbf-check/bin/aisbf-check.js');
const GREEN = '- { name: root, request: GET / }\n';
const RED = '- { name: root, request: GET /, expect: { status: 201 } }\n';
const FINDING = { kind: 'new', title: 'Spec "root" fails' };
const STORAGE_ALERT = { kind: 'new', title: 'The run could not store its results' };
const CLOSED_BUCKET = {
  AWS_ENDPOINT_URL_S3: CLOSED_URL,
  AWS_REGION: 'us-east-1',
  AWS_ACCESS_KEY_ID: 'made-up',
  AWS_SECRET_ACCESS_KEY: 'made-up',
  AWS_EC2_METADATA_DISABLED: 'true',
};

/** No file can grow beyond 512 bytes, as on a disk that fills up during the run. */
const onFullDisk: typeof inThisProcess = async (words, cwd, env) => {
  const command = ['-c', 'ulimit -f 1; exec "$@"', 'sh', process.execPath, TOOL, ...words];
  const { exitCode, stdout, stderr } = await execa('sh', command, { cwd, env, extendEnv: false, reject: false });
  return { exitCode, stdout, stderr };
};

async function aNightlyJob(runner?: typeof inThisProcess) {
  const [workspace, receivers, node] = await Promise.all([aWorkspace(runner), startReceivers(), startTinyNode()]);
  for (const resource of [workspace, receivers, node]) onTestFinished(async () => resource[Symbol.asyncDispose]());
  const notify = `notify: { webhook: { url: "\${HOOK}" } }\n`;
  await workspace.write('fleet.yaml', `clusters: [aisbf-check.yaml]\n${notify}`);

  async function run(specs: string, words: readonly string[], moreLines = '') {
    await workspace.write('a.yaml', specs);
    await workspace.write('aisbf-check.yaml', `${tinyClusterFile([node])}${moreLines}specs: [a.yaml]\n${notify}`);
    const output = await workspace.runWith(
      { HOOK: receivers.url, PROBE: 'token-of-probe', ...CLOSED_BUCKET },
      ...words,
      '--check',
      'specs',
    );
    return { ...output, alerts: receivers.received.splice(0).map(({ body }): unknown => JSON.parse(body)) };
  }
  const night = (specs: string, ...words: readonly string[]) => run(specs, ['nightly', ...words]);
  return { run, night, workspace, path: (name: string) => join(workspace.folder, name) };
}

const problemsWith = (...texts: readonly string[]): unknown => expect.arrayContaining(texts.map((text) => expect.stringContaining(text)));

test('the lock of a killed run expires, and the history keeps its open alert', async () => {
  const { night, path } = await aNightlyJob();
  await night(RED);
  await mkdir(path('reports/history.sqlite.lock'));
  await utimes(path('reports/history.sqlite.lock'), 0, 0);
  const { alerts, stderr } = await night(GREEN);
  expect(alerts).toMatchObject([{ ...FINDING, kind: 'resolved' }]);
  expect(stderr).not.toContain('Failed');
});

test.each([
  ['is damaged', 'reports/history.sqlite'],
  ['is a folder', 'reports/history.sqlite/file'],
])('a history that %s is named in the alerts of red, green and misconfigured runs', async (_, file) => {
  const { night, workspace, path } = await aNightlyJob();
  await workspace.write(file, 'not a database'.repeat(100));
  const problems = [expect.stringMatching(/^Failed to use the history /)];
  expect(await night(RED)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('exit code 1'),
    alerts: [{ ...FINDING, problems }],
  });
  expect(await night(GREEN)).toMatchObject({ exitCode: 0, alerts: [{ ...STORAGE_ALERT, problems }] });
  expect(await night('- { nam: a }')).toMatchObject({ exitCode: 78, alerts: [{ problems }] });
  await rm(path('reports/history.sqlite'), { recursive: true });
  expect(await night(GREEN)).toMatchObject({ alerts: [] });
  expect((await workspace.run('history')).stdout).toContain('3 runs');
});

test('a run that can create no file gives its verdict, and exits 73 only if it is green', async () => {
  const { night, run, workspace } = await aNightlyJob(inChildProcess);
  await workspace.write('reports', '');
  const problems = problemsWith('run record', 'history', 'HTML', 'JUnit', 'Allure');
  const red = await night(RED, '--report', 'junit=reports/junit.xml', '--report', 'allure=reports/allure');
  expect(red).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('exit code 1'), alerts: [{ ...FINDING, problems }] });
  expect(red.stderr).not.toMatch(/^page /m);
  expect(await night(GREEN)).toMatchObject({ exitCode: 73, stdout: expect.stringContaining('PASS'), alerts: [STORAGE_ALERT] });
  expect(await run(RED, ['fleet', 'fleet.yaml'])).toMatchObject({
    exitCode: 1,
    alerts: [{ title: 'Spec "root" fails (tiny)', problems: problemsWith('run record', 'history') }],
  });
});

test('a disk that fills up during the run stops neither the verdict nor the alert', async () => {
  const { night, path } = await aNightlyJob(onFullDisk);
  expect(await night(RED)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('exit code 1'),
    alerts: [{ ...FINDING, problems: problemsWith('Failed to write the run record', 'history', 'HTML') }],
  });
  expect(await readdir(path('reports'))).not.toContain('history.sqlite.lock');
});

test.each([['nightly'], ['fleet', 'fleet.yaml']])('a failed upload of %s sends an alert, after those about findings', async (...words) => {
  const { run } = await aNightlyJob(inChildProcess);
  const { exitCode, alerts } = await run(RED, [...words, '--upload', 's3://records/nights']);
  expect(alerts).toMatchObject([
    { title: expect.stringContaining(FINDING.title) },
    { ...STORAGE_ALERT, problems: problemsWith('Failed to send 1 run record to s3://records/nights/') },
  ]);
  expect(exitCode).toBe(1);
});

test('runs that overwrite one record file all reach the history', async () => {
  const { night } = await aNightlyJob();
  await night(GREEN, '--record', 'reports/last.ndjson');
  expect((await night(RED, '--record', 'reports/last.ndjson')).alerts).toMatchObject([FINDING]);
});

test('test data that was left is in the alert, with the request of its spec only if texts are shared', async () => {
  const { run } = await aNightlyJob();
  const spec = '- { name: save, as: probe, steps: [{ request: POST / }], cleanup: [{ request: DELETE /things/customer-7 }] }';
  const testUser = `  - { id: probe, kind: user, username: probe, token: "\${PROBE}", harness: true }\nenvironment: staging\n`;
  const words = ['nightly', '--allow', 'mutates'];
  const { alerts } = await run(spec, words, testUser);
  expect(alerts).toMatchObject([{ kind: 'new', problems: problemsWith('Failed to clean up the test data of the spec "save" on n1') }]);
  expect(JSON.stringify(alerts)).not.toContain('customer-7');
  expect((await run(spec, words, `${testUser}shareChatTexts: true\n`)).alerts).toMatchObject([
    { title: 'The run could not remove its test data', problems: problemsWith('DELETE /things/customer-7') },
  ]);
});
