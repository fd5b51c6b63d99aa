import { createHook } from 'node:async_hooks';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { noop } from 'es-toolkit';
import { expect, onTestFinished, test } from 'vitest';
import { answered, asIdentity, defineCheck, fail, getRequest, toNode } from '../../../packages/aisbf-check/src/checks/toolkit.js';
import { runChecks } from '../../../packages/aisbf-check/src/run/run-checks.js';
import type { SuiteOptions } from '../../../packages/aisbf-check/src/vitest/options.js';
import { planSuite } from '../../../packages/aisbf-check/src/vitest/suite-plan.js';
import { runForSuite } from '../../../packages/aisbf-check/src/vitest/suite-run.js';
import { type Respond, startCluster } from '../../runner/specs/scripted-cluster.js';
import { aProject, PLAIN_CONFIG } from './project.js';

const WRITES = `- name: a thing is saved
  as: probe
  steps: [{ request: POST /things }, { request: GET /wait }]
  cleanup: [{ request: DELETE /first }, { request: DELETE /things }]`;

const LONG_LIMITS = 'limits: { headersTimeoutMs: 300000, requestTimeoutMs: 300000 }';

const OWN_CHECK = `import { answered, asNobody, defineCheck, getRequest, pass, toNode } from 'aisbf-check/checks';
export const own = defineCheck({
  id: 'own', title: 'own', layer: 'node', severity: 'error', version: 1,
  notApplicable: () => undefined, needs: () => [[]], worstCase: () => ({ requests: 1, completions: 0 }),
  cells: () => [{ check: 'own', node: 'n1' }],
  *judge(_, ctx) {
    yield* answered(getRequest(ctx, { to: toNode('n1'), bearer: asNobody, path: '/own' }));
    return pass('fine', []);
  },
});`;

const never = (): Promise<never> => new Promise(noop);

test.for([
  { when: 'in a retry', options: "checks: ['specs']", attempts: 2 },
  { when: 'beside an own check in a file', options: "checks: ['specs', 'own']", files: { 'checks/own.mjs': OWN_CHECK } },
  { when: 'beside an own check as an object, and a callback', options: "checks: ['specs', own], onJudged() {}", source: OWN_CHECK },
])('cleanup steps run after Ctrl-C $when', async ({ options, attempts = 1, files = {}, source = '' }) => {
  const exited = Promise.withResolvers<void>();
  const count = (line: string): number => received.filter(({ method, url }) => `${method} ${url}` === line).length;
  const respond: Respond = async ({ url }) => {
    const isLastAttempt = count('POST /things') === attempts;
    if (url === '/wait') return isLastAttempt ? never() : { status: 500 };
    // Only a process that outlives Vitest sends the second step of the clean-up.
    if (url === '/first' && isLastAttempt) await exited.promise;
    return {};
  };
  const { cluster, env, received } = await startCluster(WRITES, respond, { nodeIds: ['n1'], clusterKeys: LONG_LIMITS });
  const project = await aProject(
    {
      ...files,
      'aisbf-check.yaml': readFileSync(cluster, 'utf8'),
      'app.yaml': WRITES,
      'vitest.config.mjs': PLAIN_CONFIG,
      'a.test.mjs': `import { clusterTests } from 'aisbf-check/vitest';\n${source}\nawait clusterTests({ allow: ['mutates'], run: 'own', ${options} });`,
    },
    env,
  );
  const vitest = project.vitest('run', '--retry=1');
  await expect.poll(() => count('GET /wait'), { timeout: 180_000 }).toBe(attempts);
  process.kill(-Number(vitest.pid), 'SIGINT');
  await vitest;
  exited.resolve();
  await expect.poll(() => count('DELETE /things')).toBe(attempts);
});

async function aSuite(specs: string, respond: Respond = () => ({})) {
  const { cluster, folder, env, received } = await startCluster(specs, respond, { nodeIds: ['n1'], clusterKeys: LONG_LIMITS });
  const resources: string[] = [];
  const hook = createHook({ init: (_, type) => void resources.push(type) }).enable();
  onTestFinished(() => void hook.disable());
  async function run(options: SuiteOptions<string>) {
    const plan = await planSuite({ cluster, env, allow: ['mutates'], checks: ['specs'], run: 'own', ...options });
    const call = { folder, testFile: 'a', onRerun: undefined, say: noop, cancellation: new AbortController().signal };
    return (await runForSuite(plan, call)).result;
  }
  return { run, cluster, folder, env, received, processes: () => resources.filter((type) => type === 'PROCESSWRAP').length };
}

const READS = '- { name: a, request: GET /a }';

test('only a run with mutates leaves the worker', async () => {
  const { run, processes } = await aSuite(READS);
  await run({ allow: ['spends'] });
  expect(processes()).toBe(0);
  expect((await run({})).document.exitCode).toBe(0);
  expect(processes()).toBe(1);
});

test('an own check keeps its values, its context and its errors', async () => {
  const { run, received } = await aSuite(READS, () => ({ json: { colour: 'red' } }));
  const path = `/${crypto.randomUUID()}`;
  const own = defineCheck({
    id: 'own',
    title: 'own',
    layer: 'node',
    severity: 'error',
    version: 1,
    notApplicable: ({ cluster }) => (cluster.identities[0]?.token.reveal() === 'token-of-ops' ? undefined : 'the token is lost'),
    needs: () => [[]],
    worstCase: () => ({ requests: 2, completions: 0 }),
    cells: () => ['first', 'second', 'throws'].map((part) => ({ check: 'own', node: 'n1', part })),
    *judge({ part }, ctx) {
      if (part === 'throws') throw new Error('a defect');
      const get = (suffix: string) => getRequest(ctx, { to: toNode('n1'), bearer: asIdentity('ops'), path: `${path}${suffix}` });
      const { http } = yield* answered(get(''));
      const next = get(`/${JSON.parse(http.body).colour}`);
      yield* answered(next);
      return fail('unexpected-content', `it is red on ${ctx.contract.release}`, [next.key]);
    },
  });
  const live: string[] = [];
  const { view } = await run({ checks: [own], disambiguate: false, onJudged: (_, { reason }) => live.push(reason) });
  expect(received.map(({ url, headers }) => `${url} ${headers.authorization}`).filter((line) => line.startsWith(path))).toEqual([
    `${path} Bearer token-of-ops`,
    `${path}/red Bearer token-of-ops`,
  ]);
  expect(live).toEqual(['it is red on 0.99.87', 'it is red on 0.99.87']);
  expect(view.cases.map(({ result }) => result.status)).toEqual(['fail', 'fail', 'unknown']);
  expect(view.record.ended?.problems).toEqual([expect.stringContaining('a defect')]);
});

test('a signal ends the run with its reason, and callbacks follow the clean-up', async () => {
  const controller = new AbortController();
  const { run, folder } = await aSuite(WRITES, ({ url }) => {
    if (url !== '/wait') return {};
    controller.abort('enough');
    return never();
  });
  const seen: string[] = [];
  const record = join(folder, 'run.ndjson');
  const { view, recordPath } = await run({
    record,
    signal: controller.signal,
    onEvent: ({ type }) => type.startsWith('run-') && seen.push(type),
    onTestData: ({ state }) => seen.push(state),
  });
  expect(view.record.ended?.interrupted).toBe('enough');
  expect(recordPath).toBe(record);
  expect([...new Set(seen)].toSorted()).toEqual(['removed', 'run-ended', 'run-started', 'written']);
});

test('a callback that throws ends the run with its error, after the clean-up', async () => {
  const { run, received } = await aSuite(WRITES, ({ url }) => (url === '/wait' ? never() : {}));
  const error = new Error('my callback');
  function onTestData(): never {
    throw error;
  }
  await expect(run({ onTestData })).rejects.toBe(error);
  expect(received.at(-1)).toMatchObject({ method: 'DELETE', url: '/things' });
});

test('a finding of the baseline neither ends the run nor fails it', async () => {
  const { run, cluster, env } = await aSuite('- { name: a, request: GET /a, expect: { status: 418 } }');
  const { document, view } = await runChecks({ cluster, env, specs: ['a'] });
  const baseline = { name: 'earlier', findings: document.findings, view };
  const known = await run({ baseline, first: true });
  expect(known.document.exitCode).toBe(0);
  expect(known.view.record.ended?.interrupted).toBeUndefined();
  expect((await run({ first: true })).document.exitCode).toBe(1);
});
