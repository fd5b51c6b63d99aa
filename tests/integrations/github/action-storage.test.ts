import { mkdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { aWorkspace, type Workspace } from '../../cli/command-line.js';
import { startTinyNode, TINY_TOKEN } from '../../cli/tiny-node.js';
import { type Job, runAction } from './composite-action.js';
import { GithubStorage } from './github-storage.js';

const root = join(import.meta.dirname, '../../..');
const [first, second] = await Promise.all([startTinyNode(), startTinyNode()]);
afterAll(() => Promise.all([first, second].map((node) => node[Symbol.asyncDispose]())));

const CLUSTER = `{ nodes: ["\${NODE_URL}"], identities: [{ id: ops, kind: global, token: "\${TINY_TOKEN}" }], limits: { observeMs: 0 } }`;
const NIGHTLY = { command: 'nightly', options: '--check node-models' };

async function aJob(settings: Partial<Job> = {}): Promise<{ job: Job; place: Workspace }> {
  const place = await aWorkspace();
  onTestFinished(async () => place[Symbol.asyncDispose]());
  await place.write('aisbf-check.yaml', CLUSTER);
  await mkdir(join(place.folder, 'node_modules/.bin'), { recursive: true });
  await symlink(join(root, 'bin/aisbf-check.js'), join(place.folder, 'node_modules/.bin/aisbf-check'));
  const env = { NODE_URL: first.url, TINY_TOKEN };
  return {
    job: { workspace: place.folder, temporary: join(place.folder, 'temporary'), action: root, token: 'job', env, ...settings },
    place,
  };
}

describe('the artifact', () => {
  const ours = ['aisbf-check-document.json', 'aisbf-check-junit.xml', 'aisbf-check-report.html', 'RECORD', 'log.txt'];

  test("neither replaces nor uploads the project's files, and passes although the second upload fails", async () => {
    const storage = new GithubStorage();
    const { job, place } = await aJob({ storage });
    const theirs = ['junit.xml', 'report.html', 'document.json', 'gate.json', 'log.txt', 'customers.csv'].map((name) => `reports/${name}`);
    for (const file of theirs) await place.write(file, 'from the tests of aisbf-check.yaml');
    for (const _ of ['before a deployment', 'after it']) {
      const { exitCode, log } = await runAction(job, {});
      expect({ exitCode, log }).toEqual({ exitCode: 0, log: expect.stringContaining('ours goes to reports/aisbf-check-junit.xml.') });
      expect(log).not.toContain('aisbf-check-aisbf-check-');
    }
    for (const file of theirs) expect(await readFile(join(place.folder, file), 'utf8')).toBe('from the tests of aisbf-check.yaml');
    const uploaded = storage.artifacts.get('aisbf-check')?.filter((name) => !name.startsWith('allure-results/gate/'));
    expect(new Set(uploaded?.map((name) => name.replace(/.*Z\.ndjson$/, 'RECORD')))).toEqual(new Set(ours));
  });

  test('uploads in a public repository only on request', async () => {
    const storage = new GithubStorage();
    const { job } = await aJob({ storage, isPublic: true });
    expect(await runAction(job, {})).toMatchObject({ exitCode: 0, log: expect.stringContaining('set upload-if-public: true') });
    expect(storage.artifacts.size).toBe(0);
    await runAction(job, { 'upload-if-public': 'true' });
    expect(storage.artifacts.get('aisbf-check')).toContain('junit.xml');
  });
});

async function runsInHistory({ runWith }: Workspace, url: string): Promise<number> {
  const { stdout } = await runWith({ NODE_URL: url }, 'history', 'reports/history.sqlite', '--json');
  return JSON.parse(stdout).runs;
}

test('jobs that run at the same time, and differ only in a variable, each keep their history', async () => {
  const storage = new GithubStorage();
  for (const night of [1, 2]) {
    // Neither job sees what the other saves in this night.
    const earlierCaches = [...storage.caches];
    for (const { url } of [first, second]) {
      const view = new GithubStorage();
      for (const [key, content] of earlierCaches) view.caches.set(key, content);
      const { job, place } = await aJob({ storage: view, env: { TINY_TOKEN } });
      await runAction(job, { ...NIGHTLY, variables: `NODE_URL=${url}` });
      expect(await runsInHistory(place, url)).toBe(night);
      expect(view.artifacts.get('aisbf-check')).toContain('history.sqlite');
      for (const [key, content] of view.caches) if (!storage.caches.has(key)) storage.caches.set(key, content);
    }
  }
});

test('a history that 0.1.7 has saved is found', async () => {
  const earlier = await aJob();
  await earlier.place.runWith(earlier.job.env, 'nightly', '--check', 'node-models');
  const storage = new GithubStorage();
  storage.caches.set('aisbf-check-history-aisbf-check.yaml-8000-1', await readFile(join(earlier.place.folder, 'reports/history.sqlite')));
  const { job, place } = await aJob({ storage });
  await runAction(job, NIGHTLY);
  expect(await runsInHistory(place, first.url)).toBe(2);
});
