import { join } from 'node:path';
import { startFakeAisbf } from 'fake-aisbf';
import { afterAll, expect, test, vi } from 'vitest';
import { testFilesOf } from '../../../packages/aisbf-check/src/specs/file/spec-entries.js';
import { FailedProviders } from '../../../packages/aisbf-check/src/vitest/failed-providers.js';
import type { AisbfCheckOptions } from '../../../packages/aisbf-check/src/vitest/plugin/options.js';
import { runSpecs } from '../../../packages/aisbf-check/src/vitest/plugin/spec-run.js';
import { startTinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { aProject } from './project.js';

const node = await startTinyNode();
afterAll(() => node[Symbol.asyncDispose]());
afterAll(() => void vi.unstubAllEnvs());

const FAILING = 'name: a, request: GET /, expect: { json: { message: hello } }';
const CHAT = 'name: a, as: nobody, chat: { model: p/m, prompt: hi }';

/** Does what the plugin's runner process does for one spec on one node. */
async function run(spec: string, clusterKeys = '', options: AisbfCheckOptions = {}, namePattern?: RegExp) {
  const { folder } = await aProject({
    'aisbf-check.yaml': `${tinyClusterFile([node], false)}specs: [a.yaml]\n${clusterKeys}`,
    'a.yaml': `- { ${spec} }`,
  });
  const file = join(folder, 'a.yaml');
  const job = { options: { ...options, cluster: join(folder, 'aisbf-check.yaml') }, sessionFolder: folder, withAllure: false };
  const { testsOf, retry, notices } = await runSpecs(
    {
      ...job,
      isWatching: false,
      files: [
        { file, namePattern },
        { file: job.options.cluster, namePattern },
      ],
    },
    new AbortController().signal,
  );
  const { findings, specs } = testsOf(file);
  const { id, outcome } = specs[0]?.tests[0] ?? expect.unreachable();
  return { findings, outcome, notices, retry: async (retryNumber: number) => (await retry([id], retryNumber))[0] };
}

const WAIVER = 'waivers: [{ finding: spec-fails, culprits: [a], reason: known, expires: 2999-01-01 }]';
/** A lab writes this into its copy of the cluster file. */
const UNSCRIPTED = `unscripted: [{ spec: a, line: 1, column: ${`- { ${FAILING}`.indexOf('hello') + 1} }]`;

test.each<[string, string, AisbfCheckOptions, string, RegExp]>([
  [FAILING, '', {}, 'failed', /^expected .*hello.*, got /],
  [`${FAILING}, severity: warning`, '', {}, 'skipped', /^warning: expected /],
  [`${FAILING}, severity: warning`, '', { failOn: 'warning' }, 'failed', /^expected /],
  [FAILING, WAIVER, {}, 'skipped', /^waived until 2999-01-01.*known/],
  [`${FAILING}, skip: later`, 'require: [specs]', {}, 'skipped', /later/],
  [FAILING, UNSCRIPTED, {}, 'broken', /^no result: script this response.*Supply the reply .* lab --script/s],
  [CHAT, '', {}, 'broken', /Please use aisbfCheck\(\{ allow: \['spends'\] \}\)\.$/],
  [`${CHAT}, severity: warning`, '', {}, 'skipped', /spends/],
  [CHAT, 'budget: { tokens: 1 }', { allow: ['spends'] }, 'broken', /^Not sent: .*budget.*\nRaise the budget/],
])('%s with %j and %j is %s', async (spec, clusterKeys, options, state, message) => {
  const { outcome, findings } = await run(spec, clusterKeys, options);
  expect(outcome).toMatchObject({ state, message: expect.stringMatching(message) });
  expect(findings.some((finding) => finding.outcome.state === 'failed')).toBe(state === 'failed');
});

test.each<AisbfCheckOptions>([{}, { checks: 'all' }])('with %j, a run fails if permissions skip every test', async (options) => {
  const { findings, notices } = await run(`${CHAT}, severity: warning`, '', options);
  expect(findings.at(-1)).toMatchObject({ name: 'at least one spec was sent', outcome: { state: 'broken' } });
  expect(notices).toContain("1 spec skipped. To run it, use aisbfCheck({ allow: ['spends'] }).");
});

test('specs that skip or -t leave out are counted', async () => {
  expect((await run(`${FAILING}, skip: later`)).notices).toContain('1 spec skipped. To run it, remove the key skip.');
  expect((await run(FAILING, '', {}, /other/)).notices).toContain('1 spec skipped: -t matches no spec.');
});

test('a failure that is also in the baseline is skipped', async () => {
  const record = join((await aProject({})).folder, 'run.ndjson');
  await run(FAILING, '', { record });
  expect((await run(FAILING, '', { baseline: record })).outcome).toMatchObject({
    state: 'skipped',
    message: expect.stringContaining('has it too'),
  });
});

test('retries count against the budget', async () => {
  const budget = 12;
  const before = node.requests.length;
  const { retry } = await run(FAILING, `budget: { requests: ${budget} }`);
  const left = budget - (node.requests.length - before);
  expect(left).toBeGreaterThan(0);
  for (let retryNumber = 1; retryNumber <= left; retryNumber++) expect((await retry(retryNumber))?.message).not.toContain('Not repeated');
  expect(await retry(left + 1)).toMatchObject({ state: 'failed', message: expect.stringContaining('Not repeated: the budget') });
  expect(node.requests.length - before).toBe(budget);
});

test('a retry sends nothing that the first run withheld', async () => {
  const halfCharacter = 'name: a, as: nobody, chat: { model: rotation/r, prompt: "cut \\ud83d" }';
  const { outcome, retry } = await run(halfCharacter, 'allow: [spends]');
  const before = node.requests.length;
  expect([outcome.message, await retry(1), node.requests.length]).toEqual([expect.stringContaining('Not sent'), outcome, before]);
});

test('other checks run only if the options name them', async () => {
  const earlier = node.requests.length;
  const countListings = (): number => node.requests.slice(earlier).filter((request) => request.endsWith('/models')).length;
  await run(FAILING);
  expect(countListings()).toBe(0);
  await run(FAILING, '', { checks: 'all' });
  expect(countListings()).toBeGreaterThan(0);
});

test('quick leaves out the later stages and says so, also for a wrong response that they cannot explain', async () => {
  const leftOut = expect.stringMatching(/^Not tested: security and intermittent failures /);
  expect((await run('name: a, request: GET /', '', { quick: true })).notices).toContainEqual(leftOut);
  const failed = await run(FAILING, '', { quick: true });
  expect(failed.outcome.state).toBe('failed');
  expect(failed.notices).toContainEqual(leftOut);
});

test('routes and consistency are tests of the cluster file', async () => {
  await using fake = await startFakeAisbf();
  vi.stubEnv('FAKE_TOKEN', fake.globalToken);
  const { folder } = await aProject({
    'a.yaml': `- { ${FAILING} }`,
    'aisbf-check.yaml': `name: fake
nodes: [{ id: n1, url: "${fake.url}" }]
identities: [{ id: ops, kind: global, token: "\${FAKE_TOKEN}" }]
routes: [{ id: good, model: alpha/chat-model, expect: { maxTokens: 100000 } }, { id: bad, model: beta/chat-model, expect: { content: Paris } }]
consistency: [{ id: root, request: GET /, project: providers, expect: equal, value: [alpha, beta] }]
specs: [a.yaml]`,
  });
  const file = join(folder, 'aisbf-check.yaml');
  expect((await testFilesOf(file)).files).toEqual([file, join(folder, 'a.yaml')]);
  const job = { options: { cluster: file, allow: ['spends' as const] }, sessionFolder: folder, withAllure: false, isWatching: false };
  const { specs } = (await runSpecs({ ...job, files: [{ file }] }, new AbortController().signal)).testsOf(file);
  expect(specs.flatMap(({ name, tests }) => tests.map((listed) => `${name} > ${listed.name}: ${listed.outcome.state}`))).toEqual([
    'route good > on n1: passed',
    'route good > cost on n1: passed',
    'route bad > on n1: failed',
    'consistency root > on n1: passed',
  ]);
});

/** Runs the tests of a project with one fake node. */
async function runOnFake(clusterKeys: string, files: Readonly<Record<string, string>> = {}) {
  await using fake = await startFakeAisbf();
  vi.stubEnv('FAKE_TOKEN', fake.globalToken);
  const cluster = `nodes: [{ id: n1, url: "${fake.url}" }]\nidentities: [{ id: ops, kind: global, token: "\${FAKE_TOKEN}" }]\n${clusterKeys}`;
  const { folder } = await aProject({ ...files, 'aisbf-check.yaml': cluster });
  const file = join(folder, 'aisbf-check.yaml');
  const job = { options: { cluster: file, allow: ['spends' as const] }, sessionFolder: folder, withAllure: false, isWatching: false };
  const { testsOf, notices, closing } = await runSpecs({ ...job, files: [{ file }] }, new AbortController().signal);
  return { outcomes: testsOf(file).specs.map(({ tests }) => tests[0]?.outcome), notices, closing: closing.join('\n') };
}

test('a route or consistency item fails like a spec, also in a file without specs', async () => {
  const { outcomes } = await runOnFake(`routes: [{ id: a, model: beta/chat-model, expect: { content: Paris } }, rotation/none]
consistency: [{ id: root, request: GET /, project: providers, expect: equal, value: [alpha] }]`);
  expect(outcomes).toMatchObject([
    { position: { line: 3 }, message: expect.stringMatching(/^expected the content to match Paris, got "/) },
    { position: { line: 3 }, message: expect.stringMatching(/^expected status 200, got 400: Rotation 'none' not found/) },
    { position: { line: 4 }, diff: { expected: '["alpha"]', actual: '["alpha","beta"]' } },
  ]);
});

test('a colon in a model is translated with a note, except in a logged request', async () => {
  const request = JSON.stringify({ model: 'rotation:chat', messages: [{ role: 'user', content: 'hi' }] });
  const { outcomes, notices, closing } = await runOnFake(
    'specs: [{ name: logged, as: ops, chat: { file: r.json } }, { name: written, as: ops, chat: { file: r.json, model: "rotation:chat" } }]',
    { 'r.json': request },
  );
  expect(outcomes).toMatchObject([{ state: 'failed' }, { state: 'passed' }]);
  expect(notices.filter((notice) => notice.includes('is sent as rotation/chat'))).toHaveLength(1);
  expect(closing).toContain('fails on the spelling of its model');
  expect(outcomes[0]?.message).toContain('Have the application send the model rotation/chat');
});

test('a refusal leads to the setting that decides it', async () => {
  const { outcomes } = await runOnFake('specs: [{ name: a, as: ops, request: GET /api/u/alice/none/models }]');
  expect(outcomes[0]?.message).toContain('auth.tokens of aisbf.json');
});

test('a failed provider is not called until its cooldown has ended', async () => {
  const failed = new FailedProviders((await aProject({})).folder, { name: 'shop' });
  failed.add([{ node: 'n1', provider: 'alpha' }], 0);
  expect(failed.recent(299_000)).toEqual([{ node: 'n1', provider: 'alpha' }]);
  expect(failed.recent(300_000)).toEqual([]);
});

test('specs that miss the same expectation share an error only if they get the same advice', async () => {
  const specs = ['alpha', 'alpha', 'beta'].map(
    (provider, index) => `{ name: s${index}, as: ops, chat: { model: ${provider}/chat-model, prompt: p${index} }, expect: { content: x } }`,
  );
  const { outcomes } = await runOnFake(`specs: [${specs.join(', ')}]`);
  expect(new Set(outcomes.map((outcome) => outcome?.block?.id)).size).toBe(2);
});
