import childProcess, { ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { specs as specsCheck } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { caseId } from '../../../packages/aisbf-check/src/model/case-id.js';
import { subjectOf } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { CaseOutcomes, NOT_IN_RUN } from '../../../packages/aisbf-check/src/vitest/case-outcomes.js';
import { checkTest, unshownVerdictTests } from '../../../packages/aisbf-check/src/vitest/plugin/check-tests.js';
import { errorReply } from '../../../packages/aisbf-check/src/vitest/plugin/error-reply.js';
import { filterNotices } from '../../../packages/aisbf-check/src/vitest/plugin/notices.js';
import type { AisbfCheckOptions } from '../../../packages/aisbf-check/src/vitest/plugin/options.js';
import type { Cancellation, RunJob, RunnerRequest } from '../../../packages/aisbf-check/src/vitest/plugin/protocol.js';
import { runScopeOf } from '../../../packages/aisbf-check/src/vitest/plugin/run-scope.js';
import { runSpecs } from '../../../packages/aisbf-check/src/vitest/plugin/spec-run.js';
import { createRetry } from '../../../packages/aisbf-check/src/vitest/retries.js';
import { RunnerProcess } from '../../../packages/aisbf-check/src/vitest/runner-process.js';
import { runSpecs as assessSpecs, type Respond, startCluster } from '../../runner/specs/scripted-cluster.js';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

const SPECS = '- { name: a, request: GET /a }\n- { name: b, request: GET /b }';
const CHAT = '- { name: a, as: ops, chat: { model: p/m, prompt: hi } }';
const ROUTE = 'routes: [{ id: chat, model: p/m, identities: [ops] }]';
const CANCEL: Cancellation = { type: 'cancel', reason: 'Vitest has cancelled the run' };
const { signal } = new AbortController();

interface Setup extends AisbfCheckOptions {
  readonly specs?: string;
  readonly clusterKeys?: string;
  readonly respond?: Respond;
  readonly namePattern?: RegExp;
  readonly lines?: readonly number[];
}

async function aJob({ specs = SPECS, clusterKeys = '', respond = () => ({}), namePattern, lines, ...options }: Setup = {}) {
  const { cluster, folder, env, received } = await startCluster(specs, respond, { clusterKeys, nodeIds: ['n1'] });
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  const file = join(folder, 'app.yaml');
  const files = [cluster, file].map((path) => ({ file: path, namePattern, lines }));
  const job: RunJob = { options: { ...options, cluster }, files, sessionFolder: folder, withAllure: false, isWatching: false };
  return { job, cluster, file, received, scope: async () => runScopeOf(await subjectOf({ cluster }), cluster, job) };
}

test.for<[Setup, string[], string[] | undefined, boolean]>([
  [{}, ['specs'], undefined, true],
  [{ namePattern: /^a / }, ['specs'], ['a'], false],
  [{ lines: [2, 99] }, ['specs'], ['b'], false],
  [{ namePattern: /nothing/ }, ['specs'], undefined, false],
  [{ namePattern: /^a |^check/, checks: ['identities'] }, ['identities', 'specs'], undefined, true],
  [{ namePattern: /^check/, checks: ['identities', 'specs'] }, ['identities'], undefined, true],
  [{ namePattern: /^a |^route/, clusterKeys: ROUTE }, ['route-matrix', 'specs'], undefined, true],
])('%o runs the checks %j, and is recorded as a run of the specs %j', async ([setup, checks, specs, runsClusterFile]) => {
  const scope = await (await aJob(setup)).scope();
  expect(scope.narrowed.checks.map(({ id }) => id)).toEqual(checks);
  expect(scope).toMatchObject({ runsClusterFile, narrowed: { specs, skipped: expect.arrayContaining(['tls']) } });
});

test.for<[number, string]>([
  [1, 'The filter excludes "route r0" in the cluster file. To run it: '],
  [14, 'The filter excludes 14 routes in the cluster file. To run them: '],
])('the notice on %d excluded routes says: %s', async ([length, notice]) => {
  const routes = Array.from({ length }, (_, index) => ({ id: `r${index}`, model: `p/m${index}` }));
  const { job, scope } = await aJob({ clusterKeys: `routes: ${JSON.stringify(routes)}`, namePattern: /^a / });
  expect(filterNotices(await scope(), job)).toEqual([expect.stringContaining(notice)]);
});

test('a run of specs alone says what it did not test', async () => {
  expect((await runSpecs((await aJob()).job, signal)).notices).toEqual([
    "Not tested: whether the nodes share their state (set the option checks to 'all').",
  ]);
});

test('a filter that selects nothing sends nothing, and still lists the specs with their lines', async () => {
  const { job, file, received } = await aJob({ namePattern: /nothing/ });
  expect((await runSpecs(job, signal)).testsOf(file).specs.map(({ location }) => location)).toEqual(
    [1, 2].map((line) => ({ line, column: expect.any(Number) })),
  );
  expect(received).toEqual([]);
});

test('a spec that the run left out has no result', async () => {
  const { job, file } = await aJob({ namePattern: /^a / });
  expect((await runSpecs(job, signal)).testsOf(file).specs[1]?.tests[0]?.outcome).toEqual(NOT_IN_RUN);
});

test('a spec file that Vitest has not listed is an error', async () => {
  const { job, cluster } = await aJob();
  await expect(runSpecs({ ...job, knownFiles: new Set([cluster]) }, signal)).rejects.toThrow('declared after Vitest had listed');
});

test('a cluster file without specs is an error', async () => {
  const { job, cluster } = await aJob();
  writeFileSync(cluster, readFileSync(cluster, 'utf8').replace('specs: [app.yaml]', ''));
  await expect(runSpecs(job, signal)).rejects.toThrow('Failed to find a spec');
});

test('a filter that selects one spec and one check is not said to select nothing', async () => {
  const { job, scope } = await aJob({ checks: ['identities'], namePattern: /^a |^check/ });
  expect(filterNotices(await scope(), job)).toEqual([]);
});

test('only a mistake in a spec file is shown with its source line', async () => {
  const { job, file } = await aJob({ specs: `${SPECS}\n- { name: c, request: GET /, expcet: 1 }` });
  expect(await runSpecs(job, signal).catch(errorReply)).toMatchObject({ error: { position: { file, line: 3 } } });
  expect(await runSpecs((await aJob({ clusterKeys: 'redsi: 1' })).job, signal).catch(errorReply)).toMatchObject({
    error: { position: undefined },
  });
});

test('a failed spec has a diff, advice and the command that repeats it, and its finding has the same error', async () => {
  const specs = '- { name: a, request: GET /a, expect: { json: { list: [1] } } }';
  const { job, file } = await aJob({ specs, respond: () => ({ json: { list: [2] } }) });
  const { closing, testsOf } = await runSpecs(job, signal);
  const outcome = testsOf(file).specs[0]?.tests[0]?.outcome;
  expect(outcome).toMatchObject({ diff: { expected: '[1]', actual: '[2]' }, position: { file, line: 1 }, codeFrame: undefined });
  expect(outcome?.message).toMatch(
    /^expected .*\nEvidence: 1 test of this spec fails\nFirst check: .*\nRepeat it with: npx vitest run .*app.yaml:1'?$/,
  );
  expect(outcome?.message).not.toContain('(on n1)');
  expect(testsOf(file).findings).toMatchObject([{ outcome: { message: outcome?.message } }]);
  expect(closing[0]).toBe('ERROR  Spec "a" fails');
});

test('the notice on an unclear spec gives the reason', async () => {
  const { job } = await aJob({ specs: '- { name: a, request: GET /a, expect: { json: { gone: { not: 1 } } } }' });
  expect((await runSpecs(job, signal)).notices[0]).toMatch(/\n {2}.*no field gone/);
});

test.for<[Setup, string[]]>([
  [{ specs: `${CHAT}\n- { name: b, request: GET /b }`, clusterKeys: 'require: [specs]' }, []],
  [{ clusterKeys: 'require: [shared-cache]' }, ['the check shared-cache has a result']],
  [{ clusterKeys: `${ROUTE}\nrequire: [route-matrix]` }, ['the check route-matrix has a result']],
])('a missing result under %j adds the tests %j', async ([setup, names]) => {
  const { job, cluster, file } = await aJob(setup);
  const { testsOf } = await runSpecs(job, signal);
  expect(testsOf(cluster).findings.map(({ name }) => name)).toEqual(names);
  expect(testsOf(cluster).checks.map(({ outcome }) => outcome.state)).toEqual(names.map(() => 'broken'));
  expect(testsOf(file).findings).toEqual([]);
});

test('a failed route points at the cluster file', async () => {
  const { job, cluster } = await aJob({ clusterKeys: ROUTE, allow: ['spends'] });
  expect((await runSpecs(job, signal)).testsOf(cluster).specs[0]?.tests[0]?.outcome).toMatchObject({
    state: 'failed',
    position: { file: cluster },
  });
});

async function outcomesOf(specs: string, respond: Respond, clusterKeys = '') {
  const run = await assessSpecs(specs, respond, { nodeIds: ['n1'], clusterKeys });
  const ids = run.view.cases.map(({ id }) => id);
  return { run, ids, id: ids[0] ?? expect.unreachable(), outcomes: new CaseOutcomes(run, { withAllure: false, withCodeFrame: true }) };
}

test('without the plugin, a failure has its source lines and a command that names the spec', async () => {
  const { ids, outcomes } = await outcomesOf(SPECS, ({ url }) => ({ status: url === '/a' ? 418 : 200 }));
  expect(ids.map((id) => outcomes.outcomeOf(id))).toMatchObject([
    { codeFrame: expect.stringContaining('GET /a'), message: expect.stringMatching(/Repeat it with: aisbf-check .*--spec a/) },
    { state: 'passed', flaky: undefined },
  ]);
});

test('a run that does not pass gets a failing test, unless another test fails already', async () => {
  const { outcomes } = await outcomesOf(CHAT, () => ({}));
  const skipped = { name: 'a warning', outcome: { state: 'skipped', message: '' }, cases: [] } as const;
  expect(unshownVerdictTests(outcomes, [skipped])).toMatchObject([{ name: 'the run has a result', outcome: { state: 'broken' } }]);
  expect(unshownVerdictTests(outcomes, [skipped, { ...skipped, outcome: NOT_IN_RUN }])).toEqual([]);
});

test('a check with a skipped test case is skipped, and takes no error from an unrelated finding', async () => {
  const { outcomes } = await outcomesOf(`${CHAT}\n- { name: b, request: GET /b }`, () => ({}));
  const unrelated = { name: 'a finding', outcome: { state: 'failed', message: '' }, cases: [] } as const;
  expect(checkTest(specsCheck, outcomes, [unrelated]).outcome.state).toBe('skipped');
});

test('a test case is sent once for each retry number, until it passes', async () => {
  const { run, id, outcomes } = await outcomesOf(SPECS, () => ({ status: 418 }));
  const passing = await outcomesOf(SPECS, () => ({}));
  const probe = vi.fn(async () => passing.run).mockResolvedValueOnce(run);
  const retry = createRetry(outcomes, probe);
  const attempts: string[] = [];
  for (const retryNumber of [1, 1, 2, 3]) attempts.push(`${(await retry([id], retryNumber))[0]?.state} after ${probe.mock.calls.length}`);
  expect(attempts).toEqual(['failed after 1', 'failed after 1', 'passed after 2', 'passed after 2']);
});

test.for<[string, number]>([
  ['spends', 0],
  ['spends, harm', 1],
])('with the permissions %s, a call that failed at its provider is repeated %d times', async ([allow, count]) => {
  const { run, id, outcomes } = await outcomesOf(CHAT, ({ method }) => ({ status: method === 'POST' ? 500 : 200 }), `allow: [${allow}]`);
  const probe = vi.fn(async () => run);
  const [outcome] = await createRetry(outcomes, probe)([id], 1);
  expect(probe).toHaveBeenCalledTimes(count);
  expect(outcome?.message.includes('could put p into cooldown')).toBe(count === 0);
});

test('the runner replies to each request after its run, and not to a cancellation', async () => {
  const { job, file } = await aJob();
  const listeners = new Map<string | symbol, (message: unknown) => unknown>();
  const send = vi.fn();
  // The real channel of this process belongs to Vitest.
  const channel = { send, on: listeners.set.bind(listeners) };
  const realProcess = process;
  vi.stubGlobal('process', new Proxy(realProcess, { get: (_, key) => Reflect.get(key in channel ? channel : realProcess, key) }));
  using _restore = { [Symbol.dispose]: () => void vi.unstubAllGlobals() };
  await import('../../../packages/aisbf-check/src/vitest/runner-entry.js');
  const tests: RunnerRequest = { type: 'tests', file, deselectedTags: [] };
  for (const message of [tests, { type: 'run', job }, tests, { type: 'retry', cases: [], retryNumber: 1 }, CANCEL])
    await listeners.get('message')?.(message);
  expect(send.mock.calls.map(([reply]) => reply).filter(({ type }) => type !== 'update')).toMatchObject([
    { error: { message: expect.stringContaining('the run has not started') } },
    { type: 'run' },
    { tests: { specs: [{ name: 'a' }, { name: 'b' }] } },
    { type: 'retry' },
  ]);
});

test('a runner can be cancelled and closed, and requests after its exit get an error', async () => {
  const child = Object.assign(new ChildProcess(), { connected: true, send: vi.fn(), disconnect: vi.fn() });
  vi.spyOn(childProcess, 'fork').mockReturnValue(child);
  syncBuiltinESMExports();
  const runner = new RunnerProcess({ type: 'run', job: (await aJob()).job }, { cwd: '.', env: {} });
  runner.cancel();
  expect(child.send).toHaveBeenLastCalledWith(CANCEL);
  child.emit('message', { type: 'run', notices: [] });
  runner.close();
  expect(child.disconnect).toHaveBeenCalledOnce();
  child.emit('exit', 3, null);
  child.send.mockImplementation(() => expect.unreachable('the channel is closed'));
  expect(await runner.request({ type: 'retry', cases: [caseId({ check: 'specs' })], retryNumber: 1 })).toMatchObject({
    error: { message: expect.stringContaining('ended with exit code 3') },
  });
});
