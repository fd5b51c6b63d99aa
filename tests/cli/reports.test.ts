import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { aWorkspace, type Workspace } from './command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from './tiny-node.js';

let place: Workspace;
let nodes: readonly TinyNode[];
const read = (name: string): string => readFileSync(join(place.folder, name), 'utf8');
const sent = (): number => nodes.reduce((sum, { requests }) => sum + requests.length, 0);

beforeAll(async () => {
  place = await aWorkspace();
  nodes = [await startTinyNode(), await startTinyNode(), await startTinyNode({ models: false })];
  await place.write('aisbf-check.yaml', tinyClusterFile(nodes));
  await place.run('diagnose', '--record', 'run.ndjson');
});
afterAll(async () => {
  for (const node of nodes) await node[Symbol.asyncDispose]();
  await place[Symbol.asyncDispose]();
});

test.each([['diagnose'], ['gate'], ['judge', 'run.ndjson']])('%s writes every report that --report names', async (...words) => {
  const folder = `out-${words[0]}`;
  const formats = `junit=${folder}/j.xml,json=-,markdown=${folder}/s.md`;
  const ran = await place.run(...words, '--report', formats, '--report', `text=${folder}/report.txt`);
  const { findings, exitCode } = documentSchema.parse(JSON.parse(ran.stdout));
  expect({ exitCode, ran: ran.exitCode }).toEqual({ exitCode: 1, ran: 1 });
  const cause = findings[0]?.title ?? '';
  expect(cause).toContain('n3');
  expect(read(`${folder}/j.xml`)).toContain(`<failure message="${cause}"`);
  expect(read(`${folder}/s.md`)).toMatch(/^## aisbf-check tiny: failed\n/);
  expect(read(`${folder}/report.txt`)).toContain(cause);
});

test('-o, --junit and --summary are equivalent to --report', async () => {
  const long = await place.run('judge', 'run.ndjson', '--report', 'short=-,junit=a.xml,markdown=a.md');
  expect(await place.run('judge', 'run.ndjson', '-o', 'short', '--junit', 'b.xml', '--summary', 'b.md')).toEqual(long);
  expect([read('b.xml'), read('b.md')]).toEqual([read('a.xml'), read('a.md')]);
});

test('a format without a file uses its default path, and --report redirects a report that is written by default', async () => {
  const judged = await place.run('judge', 'run.ndjson', '--report', 'markdown', '--report', 'text=elsewhere.txt');
  expect(judged).toMatchObject({ exitCode: 1, stdout: '' });
  expect(read('reports/summary.md')).toContain('## aisbf-check tiny');
  const gated = await place.run('gate', '--check', 'node-health', '--report', 'junit=-');
  expect(gated.stdout).toMatch(/^<\?xml /);
  expect(existsSync(join(place.folder, 'reports', 'junit.xml'))).toBe(false);
});

describe('an invalid --report exits 64 before any probe, with empty stdout', () => {
  test.each([
    [
      ['--report', 'json=-,junit=-'],
      'Failed to write the JSON document and the JUnit report to standard output: only one report can go there.',
    ],
    [
      ['--json', '-o', 'short'],
      'to standard output: only one report can go there. Please name another destination for the other (--report short=FILE).',
    ],
    [['--report', 'junit=x,markdown=x'], 'x: only one report can go there.'],
    [['--report', 'jnit=x'], "There is no format 'jnit' (did you mean junit?)"],
    [['--report', 'junit='], "'junit=' names no file."],
  ])('%j', async (words, said) => {
    const before = sent();
    const ran = await place.run('diagnose', ...words);
    expect(ran).toMatchObject({ exitCode: 64, stdout: '', stderr: expect.stringContaining(said) });
    expect(sent()).toBe(before);
  });
});

test('--plan prints JSON where the report would be JSON, and writes no report', async () => {
  const ran = await place.run('diagnose', '--plan', '--report', 'json=-,junit=plan.xml');
  expect(JSON.parse(ran.stdout)).toMatchObject({ version: 1, cluster: 'tiny' });
  expect(existsSync(join(place.folder, 'plan.xml'))).toBe(false);
});

describe('in GitHub Actions', () => {
  const env = { GITHUB_ACTIONS: 'true' };
  const annotation = /^::error title=.*n3/m;

  test.each(['diagnose', 'gate'])('%s writes annotations to stderr and leaves stdout unchanged', async (command) => {
    const ran = await place.runWith(env, command, '--json');
    expect(ran.stderr).toMatch(annotation);
    expect(documentSchema.parse(JSON.parse(ran.stdout))).toMatchObject({ exitCode: 1 });
    expect((await place.run(command, '--json')).stderr).not.toMatch(annotation);
  });

  test.each([[[]], [['--summary', 'job.md']]])('gate %j adds the report to the job summary once, folded below the cause', async (words) => {
    await place.write('job.md', 'of the step\n');
    await place.runWith({ ...env, GITHUB_STEP_SUMMARY: join(place.folder, 'job.md') }, 'gate', ...words);
    expect(read('job.md')).toMatch(/^of the step\n## aisbf-check tiny: failed\n\n### ERROR: .*n3[\s\S]*<details>.*\n\n\| check /);
    expect(read('job.md').match(/^## /gm)).toHaveLength(1);
  });

  test('annotations and --timing share stderr', async () => {
    const ran = await place.runWith(env, 'diagnose', '--timing');
    expect(ran.stderr).toMatch(annotation);
    expect(ran.stderr).toMatch(/^ +\d+\.\d s {2}tiny: .*\n(?:.*\n)*.*waiting for responses$/m);
    expect(ran.stdout).toContain('n3');
  });

  test('writes no annotations to stderr if they are redirected, or for judge', async () => {
    const ran = await place.runWith(env, 'diagnose', '--report', 'github=notes.txt');
    expect(ran.stderr).not.toMatch(annotation);
    expect(read('notes.txt')).toMatch(annotation);
    expect((await place.runWith(env, 'judge', 'run.ndjson')).stderr).toBe('');
  });
});
