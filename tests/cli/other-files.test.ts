import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { inWorkspace } from '../lab/in-workspace.js';
import { aWorkspace } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

const node = await startTinyNode({ models: false });
afterAll(() => node[Symbol.asyncDispose]());

type Files = Readonly<Record<string, string>>;

/** Returns a project with a broken node, and with these files of the team or of other tools. */
async function projectWith(files: Files) {
  const place = await aWorkspace(inWorkspace);
  onTestFinished(async () => place[Symbol.asyncDispose]());
  await place.write('aisbf-check.yaml', `${tinyClusterFile([node])}limits: { observeMs: 0 }\n`);
  for (const [name, text] of Object.entries(files)) await place.write(name, text);
  const read = (name: string): string => readFileSync(join(place.folder, name), 'utf8');
  return {
    read,
    run: (line: string) => place.run(...line.split(' ')),
    list: (folder: string) => readdirSync(join(place.folder, folder)),
    theirFiles: (): Files => Object.fromEntries(Object.keys(files).map((name) => [name, read(name)])),
    async addedByGit(): Promise<readonly string[]> {
      const git = (...words: readonly string[]) => execa('git', words, { cwd: place.folder, lines: true });
      await git('init');
      return (await git('ls-files', '--others', '--exclude-per-directory=.gitignore', 'reports')).stdout;
    },
  };
}

const THEIRS = '<testsuites name="vitest tests"><testsuite name="aisbf-check.yaml"/></testsuites>';

test.each([
  ['gate --check node-models', 'junit.xml'],
  ['diagnose --check node-models --report html', 'report.html'],
  ['diagnose --check node-models --report markdown', 'summary.md'],
  ['diagnose --check node-models --report openmetrics', 'aisbf-check.prom'],
  ['nightly --check node-models', 'report.html'],
  ['fleet --from reports --report html', 'fleet.html'],
  ['fleet --from reports --report json', 'fleet.json'],
])("%s keeps another tool's %s, and replaces its own", async (line, name) => {
  const files = { [`reports/${name}`]: THEIRS };
  const project = await projectWith(files);
  await project.run('diagnose --check node-models');
  for (const _ of ['first', 'second'])
    expect((await project.run(line)).stderr).toContain(
      `reports/${name} is not a report of aisbf-check, so ours goes to reports/aisbf-check-${name}.`,
    );
  expect(project.read(`reports/aisbf-check-${name}`)).toContain('tiny');
  expect(project.theirFiles()).toEqual(files);
  expect(await project.addedByGit()).toEqual(Object.keys(files));
});

test('an option may name any file', async () => {
  const project = await projectWith({ 'reports/junit.xml': THEIRS });
  await project.run('gate --check node-models --junit reports/junit.xml');
  expect(project.read('reports/junit.xml')).toContain('aisbf-check tiny');
});

test('--allure keeps the results of other tests, and replaces all of its own', async () => {
  const attachment = `${randomUUID()}-attachment.txt`;
  const attachments = [{ name: 'log', source: attachment }];
  const labels = [{ name: 'framework', value: 'vitest' }];
  const files = {
    [`results/${attachment}`]: 'log',
    [`results/${randomUUID()}-result.json`]: JSON.stringify({
      historyId: 'a',
      fullName: 'tiny/a',
      titlePath: ['tiny'],
      labels,
      attachments,
    }),
    [`results/${randomUUID()}-globals.json`]: JSON.stringify({ errors: [{ message: 'no browser', trace: 'at start' }], attachments: [] }),
    [`results/${randomUUID()}-container.json`]: '{}',
    'results/environment.properties': 'browser=firefox\n',
  };
  const project = await projectWith(files);
  await project.run('gate --allure results');
  const first = project.list('results');
  await project.run('gate --allure results');
  expect(project.theirFiles()).toEqual(files);
  expect(project.list('results').filter((name) => first.includes(name))).toHaveLength(Object.keys(files).length);
  expect(first.length).toBeGreaterThan(Object.keys(files).length);
});

test.each([
  ['README.md', ''],
  ['compose.yaml', ''],
  ['regression.test.ts', ' --config aisbf'],
])('reproduce refuses a folder that has %s', async (name, options) => {
  const files = { [`tests/${name}`]: 'edited' };
  const project = await projectWith(files);
  await project.run('gate --check node-models --record bug.ndjson');
  const refusal = { exitCode: 64, stderr: expect.stringContaining(`${name} exists there`) };
  expect(await project.run(`reproduce bug.ndjson --out tests${options}`)).toMatchObject(refusal);
  expect(project.theirFiles()).toEqual(files);
});

test("git takes a team's own files and reproductions from reports, and none of ours", async () => {
  const files = { 'reports/.gitignore': '*.tmp', 'reports/q3.html': 'ours', 'reports/reproduce-bug/repro.test.ts': 'written' };
  const project = await projectWith(files);
  await project.run('nightly --check node-models --report junit,markdown,allure,json=reports/run.json');
  await project.run('gate --check node-models --record reports/bug.ndjson');
  await project.run('export reports/bug.ndjson');
  expect(await project.addedByGit()).toEqual(Object.keys(files));
  expect(project.read('reports/.gitignore')).toMatch(/^\*\.tmp\n/);
});

test('history mentions added runs only if there are some', async () => {
  const project = await projectWith({});
  await project.run('diagnose --check node-models');
  expect((await project.run('history')).stderr).toBe('1 run added');
  expect(await project.run('history')).toMatchObject({ exitCode: 0, stderr: '' });
});
