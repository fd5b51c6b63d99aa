import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Document } from '../../../packages/aisbf-check/src/report/document.js';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import { aWorkspace, type Workspace } from '../../cli/command-line.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';
import { type AllureResult, attached, globalsIn, resultsIn } from './allure-results.js';

const record = join(import.meta.dirname, '../../../fixtures/records/0.99.87-n3-on-another-database.ndjson');

const pairs = (list: AllureResult['labels']): Readonly<Record<string, string>> =>
  Object.fromEntries(list.map(({ name, value }) => [name, value]));

const countsOf = (results: ReadonlyMap<string, AllureResult>) => {
  const count = (status: string) => [...results.values()].filter((one) => one.status === status).length;
  return { pass: count('passed'), fail: count('failed'), unknown: count('broken'), notEvaluated: count('skipped') };
};

const countsIn = ({ checks }: Document) => {
  const sum = (status: keyof Document['checks'][number]['cells']) => checks.reduce((total, { cells }) => total + cells[status], 0);
  return { pass: sum('pass'), fail: sum('fail'), unknown: sum('unknown'), notEvaluated: sum('notEvaluated') };
};

const everythingIn = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8', withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'))
    .join('\n');

describe('Allure results of a stored run on a faulty cluster', () => {
  let workspace: Workspace;
  let folder: string;
  let results: ReadonlyMap<string, AllureResult>;
  let document: Document;

  const resultOf = (id: string): AllureResult => {
    const result = results.get(id);
    if (result === undefined) throw new Error(`no result of ${id}`);
    return result;
  };

  beforeAll(async () => {
    workspace = await aWorkspace();
    await workspace.write('run.ndjson', readFileSync(record, 'utf8'));
    folder = join(workspace.folder, 'out', 'allure');
    const ran = await workspace.run('judge', 'run.ndjson', '--json', '--allure', 'out/allure');
    expect(ran).toMatchObject({ exitCode: 1, stderr: '' });
    document = documentSchema.parse(JSON.parse(ran.stdout));
    results = resultsIn(folder);
  });
  afterAll(() => workspace[Symbol.asyncDispose]());

  test('have one result per test case as the JSON document counts them, and a skipped one for a title that was not proved', () => {
    expect(resultOf('prefix-isolation')).toMatchObject({ status: 'skipped' });
    const ofTestCases = new Map([...results].filter(([id]) => id !== 'prefix-isolation'));
    expect(countsOf(ofTestCases)).toEqual(countsIn(document));
    expect(results.size).toBeGreaterThan(100);
  });

  test('have distinct titles without their id, and use only the id as label and history key', () => {
    expect(resultOf('shared-database/n3/-/-/-/-').name).toBe('every node uses the shared database > on n3');
    expect(new Set([...results.values()].map(({ name }) => name)).size).toBe(results.size);
    for (const result of results.values()) {
      expect(result.name).not.toContain(result.historyId);
      expect(pairs(result.labels)['id']).toBe(result.historyId);
      expect(result.testCaseId).toBe(`released-nodes/${result.historyId}`);
      expect(result.parameters.every(({ excluded }) => excluded === true)).toBe(true);
    }
  });

  test('name the node, identity, route, provider and entry', () => {
    const result = resultOf('route-matrix/n3/root1/by-priority/direct/-');
    expect(pairs(result.parameters)).toEqual({
      node: 'n3',
      identity: 'root1',
      route: 'by-priority',
      provider: 'ol1, ol2',
      entry: 'direct',
    });
    expect(pairs(result.labels)).toMatchObject({
      suite: 'route-matrix',
      subSuite: 'n3',
      layer: 'route',
      severity: 'normal',
      finding: 'node-on-another-database',
    });
    expect(result.titlePath).toEqual(['released-nodes', 'route-matrix', 'n3']);
  });

  test('of a failed test case contain the reason, the root cause, the curl command and the response', () => {
    const result = resultOf('shared-database/n3/-/-/-/-');
    expect(result).toMatchObject({
      status: 'failed',
      statusDetails: { message: expect.stringContaining('n3 does not see the canary row') },
    });
    expect(result.statusDetails.trace).toContain('curl -sS -i');
    const [finding] = attached(folder, result, 'finding: ');
    expect(finding).toContain('n3 does not use the shared database');
    expect(finding).toContain('all 13 requests that need the user database fail');
    const command = attached(folder, resultOf('identities/n3/root1/-/-/accepted'), 'repeat it');
    expect(command).toEqual([expect.stringContaining('"Authorization: Bearer $REAL_TOKEN_ROOT1" http://127.0.0.1:17763/')]);
    const [response] = attached(folder, result, 'GET /health on n3: 403');
    expect(JSON.parse(response ?? '')).toMatchObject({ outcome: { kind: 'answered', answer: { status: 403 } } });
  });

  test('of a passed test case name no root cause, and last as long as the decisive request', () => {
    const result = resultOf('node-health/n1/-/-/-/-');
    expect(result).toMatchObject({ status: 'passed', statusDetails: { flaky: false } });
    expect(pairs(result.labels)).not.toHaveProperty('finding');
    expect(attached(folder, result, 'finding: ')).toEqual([]);
    expect(new Date(result.start).toISOString()).toMatch(/^2026-11-23T00:32:/);
    expect(result.stop).toBeGreaterThanOrEqual(result.start);
  });

  test('list the root cause before the test cases', () => {
    const errors = globalsIn(folder).flatMap((one) => one.errors);
    expect(errors).toEqual([
      { message: expect.stringMatching(/^(CRITICAL|ERROR): n3 does not use/), trace: expect.stringContaining('first check') },
    ]);
    expect(readFileSync(join(folder, 'environment.properties'), 'utf8')).toMatch(/^cause=n3 does not use the shared database$/m);
  });

  test('contain no path or host name of the local machine', () => {
    const everything = everythingIn(folder);
    expect(everything).not.toContain(workspace.folder);
    expect(everything).not.toContain(join(import.meta.dirname, '../../..'));
    if (hostname().length > 3) expect(everything).not.toContain(`"${hostname()}"`);
  });

  test('replace the previous results, keep their ids, and leave other files alone', async () => {
    writeFileSync(join(folder, 'notes-result.json.txt'), 'mine');
    await workspace.run('judge', 'run.ndjson', '--allure', 'out/allure');
    const again = resultsIn(folder);
    expect([...again.keys()].sort()).toEqual([...results.keys()].sort());
    expect([...again.values()].map(({ testCaseId }) => testCaseId).sort()).toEqual(
      [...results.values()].map(({ testCaseId }) => testCaseId).sort(),
    );
    expect(globalsIn(folder).flatMap((one) => one.errors)).toHaveLength(1);
    expect(readFileSync(join(folder, 'notes-result.json.txt'), 'utf8')).toBe('mine');
  });
});

describe('Allure results of gate', () => {
  test('show inconclusive as broken and not evaluated as skipped, each with its reason and without secrets', async () => {
    await using workspace = await aWorkspace();
    await using one = await startTinyNode();
    await using two = await startTinyNode({ models: false });
    const file = await workspace.write('c.yaml', `${tinyClusterFile([one, two])}routes:\n  - { id: r, model: p/m, identities: [ops] }\n`);
    const ran = await workspace.run('gate', '--cluster', file, '--json', '--allure', 'allure');
    const results = resultsIn(join(workspace.folder, 'allure'));
    const counts = countsOf(results);
    expect(counts).toEqual(countsIn(documentSchema.parse(JSON.parse(ran.stdout))));
    expect(counts.fail).toBeGreaterThan(0);
    expect(results.get('route-matrix/n1/ops/r/direct/-')).toMatchObject({
      status: 'skipped',
      statusDetails: { message: expect.stringContaining('testing a route requires a chat') },
    });
    expect(ran.stderr).toContain('Allure results in allure');
    const everything = everythingIn(workspace.folder) + ran.stdout + ran.stderr;
    expect(everything).toContain('$TINY_TOKEN');
    expect(everything).not.toContain(TINY_TOKEN);
    expect(everything).not.toContain(Buffer.from(TINY_TOKEN).toString('base64').replace(/=+$/, ''));
  });

  test('an unwritable folder is reported before any request is sent', async () => {
    await using workspace = await aWorkspace();
    await using node = await startTinyNode();
    const file = await workspace.write('c.yaml', tinyClusterFile([node]));
    await workspace.write('taken', 'a file');
    const ran = await workspace.run('gate', '--cluster', file, '--allure', 'taken');
    expect(ran).toMatchObject({ exitCode: 73, stdout: '', stderr: expect.stringMatching(/^Failed to write Allure results to /) });
  });
});
