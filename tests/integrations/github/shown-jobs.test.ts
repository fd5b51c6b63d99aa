import { readFileSync } from 'node:fs';
import { symlink } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { testWithLab } from '../../../packages/lab/src/vitest/index.js';
import { aWorkspace } from '../../cli/command-line.js';
import { runAction } from './composite-action.js';

const root = join(import.meta.dirname, '../../..');
const test = testWithLab({ nodes: 2, engine: 'native' });

const blocks = [...readFileSync(join(root, 'docs/ci.md'), 'utf8').matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, text = '']) => parse(text));
const githubSteps = blocks
  .flatMap(({ jobs = {} }) => Object.values<{ steps: { uses?: string; with?: Record<string, string> }[] }>(jobs))
  .flatMap(({ steps }) => steps.filter(({ uses }) => uses?.startsWith('OWNER/')));
const gitlabJobs = blocks.flatMap((block) => (block.gate === undefined ? [] : [block.gate]));

const SPEC = { name: 'capital', as: 'ops', chat: { model: 'beta/chat-model', prompt: 'hi' }, expect: { content: { contains: 'Paris' } } };
const FAILED_SPEC = /<testcase [^>]*name="capital[^>]*>(?:(?!<\/testcase>).)*<failure/s;

/** The cluster file allows nothing, so the spec runs only if the job allows it. */
async function repositoryFor(clusterFile: string) {
  const place = await aWorkspace();
  await place.write('aisbf-check.yaml', stringify({ ...parse(clusterFile), allow: [], routes: [], specs: [SPEC] }));
  return place;
}

test('the GitHub job of the manual names a branch that exists, and fails for a failing chat spec', async ({ lab }) => {
  expect(githubSteps.map(({ uses }) => uses)).toEqual(['OWNER/aisbf-check@main']);
  await using place = await repositoryFor(lab.clusterFile);
  const job = { workspace: place.folder, temporary: join(place.folder, 'temporary'), action: root, token: 'job-token', env: lab.env };
  const { exitCode, outputs } = await runAction(job, githubSteps[0]?.with ?? {});
  expect({ exitCode, cause: outputs['cause'] }).toEqual({ exitCode: 1, cause: expect.stringContaining('capital') });
  expect(readFileSync(join(place.folder, 'reports/junit.xml'), 'utf8')).toMatch(FAILED_SPEC);
});

test.for([0, 1])('GitLab job %i of the manual fails for a failing chat spec, and so does its report', async (index, { lab }) => {
  expect(gitlabJobs).toHaveLength(2);
  const { script, artifacts } = { ...gitlabJobs[0], ...gitlabJobs[index] };
  await using place = await repositoryFor(lab.clusterFile);
  // The link stands for what `npm ci` installs.
  await symlink(join(root, 'node_modules'), join(place.folder, 'node_modules'));
  const commands = [script].flat().filter((command) => command !== 'npm ci');
  const env = { ...lab.env, PATH: [join(root, 'node_modules/.bin'), process.env['PATH']].join(delimiter) };
  const { exitCode } = await execa('sh', ['-ec', commands.join('\n')], { cwd: place.folder, env, reject: false });
  expect(exitCode).toBe(1);
  expect(readFileSync(join(place.folder, artifacts.reports.junit), 'utf8')).toMatch(FAILED_SPEC);
});
