import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, type RunnerTestCase, TestRunner, test, vi } from 'vitest';
import { caseId } from '../../../packages/aisbf-check/src/model/case-id.js';
import { messageOf } from '../../../packages/aisbf-check/src/model/message-of.js';
import { defineCaseTest, defineFindingTest } from '../../../packages/aisbf-check/src/vitest/define-tests.js';
import { clusterTests, type SuiteOptions } from '../../../packages/aisbf-check/src/vitest/index.js';
import type { FileTests, Reply } from '../../../packages/aisbf-check/src/vitest/plugin/protocol.js';
import { defineSpecFile } from '../../../packages/aisbf-check/src/vitest/plugin/spec-file-entry.js';
import { listenForWorkers } from '../../../packages/aisbf-check/src/vitest/plugin/worker-socket.js';
import type { TestOutcome } from '../../../packages/aisbf-check/src/vitest/test-outcome.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

/** Takes the tests that `define` adds out of the current suite, because some of them fail. Vitest allows no definition inside a test. */
async function collect(define: () => unknown) {
  const { tasks } = TestRunner.getCurrentSuite();
  const countBefore = tasks.length;
  const error = await Promise.resolve(define()).then(() => undefined, messageOf);
  const tests = tasks.splice(countBefore).filter((task) => task.type === 'test');
  return { error, tests, names: tests.map(({ name }) => name) };
}

/** Runs a collected test once, and returns its annotations followed by its error. */
async function attempt(task: RunnerTestCase = expect.unreachable(), retryCount = 0): Promise<readonly string[]> {
  const lines: string[] = [];
  task.result = { state: 'run', retryCount };
  Object.assign(task.context, { annotate: (message: string, type: string) => lines.push(`${type}: ${message}`) });
  await Promise.resolve(TestRunner.getTestFn(task)()).catch((error: unknown) => lines.push(messageOf(error)));
  return 'pending' in task.result ? ['skipped'] : lines;
}

const id = caseId({ check: 'specs', part: 'a', node: 'n1' });
const PASSED: TestOutcome = { state: 'passed', message: '' };
const FAILED: TestOutcome = { state: 'failed', message: 'wrong' };
const FAILED_AGAIN: TestOutcome = { state: 'failed', message: 'wrong again' };

describe.for<[string, TestOutcome, TestOutcome[], number, string[]]>([
  ['passes without a note', PASSED, [FAILED], 0, []],
  ['fails with its message', FAILED, [PASSED], 0, ['wrong']],
  ['is skipped', { state: 'skipped', message: 'later' }, [], 0, ['skipped']],
  ['is flaky if the run says so', { ...PASSED, flaky: '1 of 3 failed' }, [], 0, ['flaky: 1 of 3 failed']],
  ['is flaky if a retry passes', FAILED, [PASSED], 2, ['flaky: passed on retry 2']],
  ['shows the error of its retry', FAILED, [FAILED_AGAIN], 1, ['wrong again']],
])('the test of a test case', async ([title, outcome, retried, retryCount, lines]) => {
  const { tests } = await collect(() => defineCaseTest({ id, name: 'a', outcome }, async () => retried));
  test(title, async () => expect(await attempt(tests[0], retryCount)).toEqual(lines));
});

describe.for<[string, TestOutcome[], string]>([
  ['passes if all its tests pass', [PASSED, PASSED], 'flaky: passed on retry 1'],
  ['fails if one of its tests fails', [PASSED, FAILED_AGAIN], 'wrong'],
  ['fails if it has no test', [], 'wrong'],
])('the retry of a finding', async ([title, retried, line]) => {
  const { tests } = await collect(() =>
    defineFindingTest({ name: 'a', outcome: FAILED, cases: retried.map(() => id) }, async () => retried),
  );
  test(title, async () => expect(await attempt(tests[0], 1)).toEqual([line]));
});

const IDS = { historyId: 'a/n1', testCaseId: 'shop/a/n1', labels: [] };
const DETAILS = { ...IDS, title: 'a on n1', description: 'why' };

describe.for<[string, string, TestOutcome['allure'], number, unknown[]]>([
  ['shows a title in place of an id', 'a/n1', DETAILS, 0, ['a on n1', 'a/n1', 'shop/a/n1', 'why']],
  ['keeps a name that is a sentence', 'a works', DETAILS, 0, ['a/n1', 'shop/a/n1', 'why']],
  ['gets no empty title or description', 'a/n1', IDS, 0, ['a/n1', 'shop/a/n1']],
  ['gets nothing from a test without details', 'a/n1', undefined, 0, []],
  ['gets only the tag flaky from a retry', 'a/n1', DETAILS, 1, [{ name: 'tag', value: 'flaky' }]],
])('Allure', async ([title, name, allure, retryCount, values]) => {
  const outcome = { ...PASSED, allure };
  const { tests } = await collect(() => defineCaseTest({ id, name, outcome }, async () => [outcome]));
  test(title, async () => {
    const report = vi.fn();
    vi.stubGlobal('allureTestRuntime', () => ({
      displayName: report,
      historyId: report,
      testCaseId: report,
      description: report,
      labels: report,
    }));
    expect(await attempt(tests[0], retryCount)).toHaveLength(retryCount);
    expect(report.mock.calls.flat()).toEqual(values);
  });
});

describe('a spec file', async () => {
  const location = { line: 3, column: 5 };
  const spec = { name: 'a', location, tests: [{ id, name: 'on n1', tags: ['smoke'], outcome: FAILED }] };
  const named = (name: string) => ({ name, outcome: FAILED, cases: [] });
  const files: Readonly<Record<string, FileTests>> = {
    full: { findings: [named('finding')], specs: [spec, { ...spec, name: 'b', location: undefined }], checks: [named('c'), named('d')] },
    empty: { findings: [], specs: [], checks: [] },
  };
  const deselected: unknown[] = [];
  const socket = await listenForWorkers(async (request): Promise<Reply> => {
    if (request.type === 'tags') return { type: 'tags', tagSets: [['smoke'], ['slow']] };
    if (request.type === 'retry') return { type: 'retry', outcomes: [FAILED_AGAIN] };
    deselected.push(request.deselectedTags);
    const tests = files[request.file];
    return tests === undefined ? { type: 'error', error: { state: 'broken', message: 'a typo' } } : { type: 'tests', tests };
  });
  // Vitest has no public way to provide a value from inside a worker.
  const provided: Record<string, unknown> = Reflect.get(globalThis, '__vitest_worker__').providedContext;
  afterAll(() => {
    delete provided['aisbfCheck'];
    socket.close();
  });
  async function load(file: string, includeTaskLocation = false) {
    provided['aisbfCheck'] = { socket: socket.path, includeTaskLocation };
    using _filter = vi.spyOn(TestRunner, 'matchesTags').mockImplementation((tags) => tags?.includes('smoke') === true);
    return await collect(() => defineSpecFile(file));
  }
  const [full, filtered, empty, mistaken] = [await load('full', true), await load('full'), await load('empty'), await load('mistaken')];
  for (const task of filtered.tests) task.mode = 'skip';

  test('lists specs, checks and findings in that order', () => expect(full.names).toEqual(['a > on n1', 'b > on n1', 'c', 'd', 'finding']));
  test('gives a test the tags and the line of its spec, and the location on request', () => {
    expect(full.tests[0]).toMatchObject({ tags: ['smoke'], meta: { specLine: 3 }, location });
    expect(filtered.tests[0]?.location).not.toEqual(location);
  });
  test('runs its findings in spite of a filter', () =>
    expect(filtered.tests.map(({ mode }) => mode)).toEqual(['skip', 'skip', 'skip', 'skip', 'run']));
  test('tells the plugin which tags the filter rejects', () => expect(deselected[0]).toEqual([['slow']]));
  test('gets the result of a retry from the plugin', async () => expect(await attempt(full.tests[0], 1)).toEqual(['wrong again']));
  test('has a skipped test if it has no other', () => expect(empty.tests).toMatchObject([{ mode: 'skip' }]));
  test('fails to load with the error of the run', () => expect(mistaken.error).toBe('a typo'));
});

describe('clusterTests', async () => {
  const node = await startTinyNode();
  const folder = mkdtempSync(join(tmpdir(), 'aisbf-check-worker-'));
  const cluster = join(folder, 'aisbf-check.yaml');
  async function call(options: SuiteOptions, clusterKeys = '', mode = 'RUN') {
    writeFileSync(cluster, tinyClusterFile([node]) + clusterKeys);
    vi.stubEnv('XDG_CACHE_HOME', folder).stubEnv('VITEST_MODE', mode);
    using stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const sentBefore = node.requests.length;
    const collected = await collect(() => clusterTests({ cluster, env: { TINY_TOKEN }, quick: true, ...options }));
    vi.unstubAllEnvs();
    return { ...collected, printed: stderr.mock.calls.join(''), hasSent: node.requests.length > sentBefore };
  }
  const SPEC = 'specs: [{ name: a, request: GET / }]';
  const own: SuiteOptions = { checks: ['specs'], run: 'own' };
  const shared = await call({ checks: ['specs', 'identities'], names: 'sentence' }, SPEC);
  const nothingShared = await call({ checks: ['shared-cache'] }, SPEC);
  const nothingOwn = await call({ checks: ['shared-cache'], run: 'own' });
  const [first, repeated, watched] = [await call(own, SPEC), await call(own, SPEC), await call(own, SPEC, 'WATCH')];
  const probed = await call({ ...own, onRerun: 'probe' }, SPEC, 'WATCH');
  const forbidden = await call(own, 'specs: [{ name: a, as: ops, severity: warning, chat: { model: p/m, prompt: hi } }]');
  const routes = 'routes: [p/m]\nspecs: [{ name: a, as: ops, chat: { model: p/m, prompt: hi } }]';
  const withoutSpends = await call({ checks: ['specs', 'route-matrix'], run: 'own' }, routes);
  const withOtherFilter = await call({ checks: ['identities'] }, routes);
  const interrupted = { ...own, seed: 'interrupted' };
  await call({ ...interrupted, signal: AbortSignal.abort('stopped') }, SPEC);
  const resumed = await call(interrupted, SPEC, 'WATCH');
  await node[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });

  test('defines the tests of the named checks in their order', () => {
    expect([...new Set(shared.names.map((name) => name.split(' ')[0]))].slice(-2)).toEqual(['a', 'identities']);
  });
  test('names a test by its id by default', () => expect(first.names).toEqual([expect.stringMatching(/^specs\/n1\//)]));
  test('says why the filters select nothing of a shared run', () => expect(nothingShared.error).toMatch(/select no test; /));
  test('fails a test if its own run has no result', async () => {
    expect(nothingOwn.names).toEqual(['every required check was evaluated']);
    expect(await attempt(nothingOwn.tests[0])).toEqual([expect.stringContaining('could not be evaluated')]);
  });
  test('reuses only a complete run, and only in watch mode', () => {
    expect([repeated, watched, probed, resumed].map(({ hasSent }) => hasSent)).toEqual([true, false, true, true]);
    expect(watched.printed).toContain('no probe is sent');
  });
  test('fails a test if permissions skip every spec', () => {
    expect(forbidden.names).toContain('at least one spec was sent');
    expect(forbidden.printed).toContain("use clusterTests({ allow: ['spends'] })");
  });
  test('fails each spec and route that lacks spends', async () => {
    const declared = withoutSpends.tests.filter(({ name }) => name.includes('/'));
    expect(new Set(declared.map(({ name }) => name.split('/')[0]))).toEqual(new Set(['specs', 'route-matrix']));
    for (const defined of declared)
      expect(await attempt(defined)).toEqual([expect.stringContaining("Please use clusterTests({ allow: ['spends'] }).")]);
  });
  test('needs no spends for the tests of a shared run that its filters leave out', () => {
    const names = withOtherFilter.names.filter((name) => !name.startsWith('finding: '));
    expect(new Set(names.map((name) => name.split('/')[0]))).toEqual(new Set(['identities']));
  });
});
