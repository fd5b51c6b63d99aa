import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { npmEnv, packInto } from '../../support/tarballs.js';
import { withFault } from '../../support/with-fault.js';
import { type Receivers, startReceivers } from '../nightly/receivers.js';
import { type Job, runAction } from './composite-action.js';

const JOB_TOKEN = 'job-token-71c0';
let folder: string;
let job: Job;
let lab: Lab;
let receivers: Receivers;
let tarballs: Awaited<ReturnType<typeof packInto>>;

/** Formats the variables of the lab's cluster file as a user writes them in a workflow. */
const variables = (): string =>
  `${Object.entries(lab.env)
    .map(([name, value]) => `${name}=${value}`)
    .join('\n')}\n`;
const inWorkspace = (name: string): string => join(job.workspace, name);
const read = (name: string): Promise<string> => readFile(inWorkspace(name), 'utf8');

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-action-'));
  tarballs = await packInto(folder);
  receivers = await startReceivers();
  lab = await startLab({ nodes: 2, engine: 'native' });
  job = {
    workspace: join(folder, 'repository'),
    temporary: join(folder, 'temporary'),
    action: fileURLToPath(new URL('../../..', import.meta.url)),
    token: JOB_TOKEN,
    env: { ...npmEnv(), GITHUB_TOKEN: undefined },
  };
  // The user's repository has only a cluster file. The action's checkout is this repository, which is already built.
  await execa('git', ['init', '--quiet', job.workspace]);
  const { name, nodes, identities: accounts } = parse(lab.clusterFile);
  // Without MySQL, the login of a dashboard account is skipped, which is a warning.
  const identities = accounts.filter((account: object) => 'token' in account);
  const notify = `notify:\n  github: { repository: ops/cluster, token: "\${GITHUB_TOKEN}", api: "${receivers.url}" }\n`;
  await writeFile(inWorkspace('aisbf-check.yaml'), `${stringify({ name, nodes, identities, limits: { observeMs: 0 } })}${notify}`);
});

afterAll(async () => {
  await lab?.stop();
  await receivers?.[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

describe('the action in an empty repository', () => {
  test('gate passes on a healthy cluster, and logs no value of a variable', async () => {
    const { exitCode, log, summary, outputs } = await runAction(job, { variables: variables() });
    expect({ exitCode, log }).toMatchObject({ exitCode: 0 });
    expect(outputs).toEqual({ 'exit-code': '0', verdict: 'pass', cause: '', record: expect.stringMatching(/^reports\/.*\.ndjson$/) });
    expect(summary).toMatch(/^## aisbf-check \S+: passed/);
    expect(log).not.toContain('::error');
    expect(existsSync(join(job.temporary, 'aisbf-check'))).toBe(false);
    const shown = log.split('\n').filter((line) => !line.startsWith('::add-mask::'));
    const secrets = Object.values(lab.env).filter((value) => !value.startsWith('http'));
    expect(secrets.length).toBeGreaterThan(2);
    for (const secret of secrets) {
      expect(log).toContain(`::add-mask::${secret}`);
      expect(shown.join('\n')).not.toContain(secret);
    }
  });

  test('gate fails on a faulty cluster, with the root cause in the annotation, summary, outputs and reports', async () => {
    const { exitCode, log, summary, outputs } = await withFault(lab, 'node-down:aisbf-2', () => runAction(job, { variables: variables() }));
    expect({ exitCode, log }).toMatchObject({ exitCode: 1 });
    expect(outputs).toMatchObject({ 'exit-code': '1', verdict: 'fail', cause: expect.stringContaining('aisbf-2') });
    const cause = outputs['cause'] ?? '';
    expect(log).toMatch(new RegExp(`^::error title=${cause}::${cause}`, 'm'));
    expect(summary).toMatch(new RegExp(`^## aisbf-check \\S+: failed\\n\\n### (ERROR|CRITICAL): ${cause}`));
    expect(documentSchema.parse(JSON.parse(await read('reports/document.json')))).toMatchObject({ exitCode: 1 });
    expect(await read('reports/junit.xml')).toContain(cause);
    expect(await read('reports/report.html')).toContain(cause);
    expect(existsSync(inWorkspace(outputs['record'] ?? ''))).toBe(true);
  });

  test('nightly opens one issue with the job token, and closes it after recovery', async () => {
    const runNightly = () => runAction(job, { command: 'nightly', variables: variables() });
    const first = await withFault(lab, 'node-down:aisbf-2', runNightly);
    expect(first).toMatchObject({ exitCode: 1, outputs: { cause: expect.stringContaining('aisbf-2') } });
    expect(receivers.issues).toMatchObject([{ title: first.outputs['cause'], state: 'open' }]);
    expect(receivers.received[0]?.headers.authorization).toBe(`token ${JOB_TOKEN}`);
    // The action keeps only the history file between two nightly runs.
    await cp(inWorkspace('reports/history.sqlite'), join(folder, 'history.sqlite'));
    await rm(inWorkspace('reports'), { recursive: true });
    await mkdir(inWorkspace('reports'));
    await cp(join(folder, 'history.sqlite'), inWorkspace('reports/history.sqlite'));
    expect(await runNightly()).toMatchObject({ exitCode: 0 });
    expect(receivers.issues).toMatchObject([{ state: 'closed' }]);
  });

  test('accepts tarballs and command options', async () => {
    await mkdir(inWorkspace('tools'));
    await cp(tarballs['aisbf-check'], inWorkspace('tools/aisbf-check.tgz'));
    const inputs = { packages: './tools/*.tgz', options: '--check node-health --node aisbf-1', variables: variables() };
    expect(await runAction(job, inputs)).toMatchObject({ exitCode: 0, outputs: { verdict: 'pass' } });
    const { checks } = documentSchema.parse(JSON.parse(await read('reports/document.json')));
    expect(checks.map(({ id }) => id)).toEqual(['node-health']);
  });

  test('uses the aisbf-check that the project has installed', async () => {
    await rename(join(job.temporary, 'aisbf-check', 'node_modules'), inWorkspace('node_modules'));
    await rm(join(job.temporary, 'aisbf-check'), { recursive: true });
    const inputs = { options: '--check node-health', variables: variables() };
    // A checkout that has only action.yml cannot be built.
    const action = join(folder, 'bare-action');
    await cp(join(job.action, 'action.yml'), join(action, 'action.yml'));
    expect(await runAction({ ...job, action }, inputs)).toMatchObject({ exitCode: 0, outputs: { verdict: 'pass' } });
  });

  test('still accepts a command line that starts aisbf-check as the input command', async () => {
    const inputs = { command: 'npx --no-install aisbf-check', options: '--check node-health', variables: variables() };
    expect(await runAction(job, inputs)).toMatchObject({ exitCode: 0, outputs: { 'exit-code': '0', verdict: 'pass' } });
    expect(existsSync(join(job.temporary, 'aisbf-check'))).toBe(false);
  });

  test('explains in the annotation and the summary why it could not run', async () => {
    const { exitCode, log, summary, outputs } = await runAction(job, { cluster: 'nowhere.yaml' });
    expect({ exitCode, outputs }).toEqual({ exitCode: 78, outputs: { 'exit-code': '78', verdict: '', cause: '', record: '' } });
    expect(log).toMatch(/^::error title=aisbf-check could not run \(exit code 78\)::Failed to .*nowhere\.yaml/m);
    expect(summary).toMatch(/^## aisbf-check could not run \(exit code 78\)\n\n```text\nFailed to .*nowhere\.yaml/);
  });

  test('reports the number of a malformed line of variables, not its text', async () => {
    const { exitCode, log } = await runAction(job, { variables: 'A=1\n\nsecret-without-a-name\n' });
    expect({ exitCode, log }).toEqual({ exitCode: 1, log: expect.stringContaining('line 3 is not NAME=VALUE') });
    expect(log).not.toContain('secret-without-a-name');
  });
});
