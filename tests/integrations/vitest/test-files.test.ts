import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { AisbfCheckOptions } from '../../../packages/aisbf-check/src/vitest/plugin/options.js';
import type { SelectedFile, TagSet } from '../../../packages/aisbf-check/src/vitest/plugin/protocol.js';
import { runSpecs } from '../../../packages/aisbf-check/src/vitest/plugin/spec-run.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';
import { aProject } from './project.js';

const answering = (content: string) => ({
  pages: { '/api/v1/chat/completions': { id: 'c', choices: [{ message: { role: 'assistant', content }, finish_reason: 'stop' }] } },
});
const [good, other, wrongToken, rome, oslo] = await Promise.all([
  startTinyNode(),
  startTinyNode(),
  startTinyNode({ token: 'another-token' }),
  startTinyNode(answering('Rome')),
  startTinyNode(answering('Oslo')),
]);
const BROKEN = [good, other, wrongToken];
beforeAll(() => void vi.stubEnv('TINY_TOKEN', TINY_TOKEN));
afterAll(async () => {
  vi.unstubAllEnvs();
  for (const node of [...BROKEN, rome, oslo]) await node[Symbol.asyncDispose]();
});

const CLUSTER = 'aisbf-check.yaml';
const FILES = [CLUSTER, 'a.yaml', 'b.yaml'];
const CHAT = 'as: ops, chat: { model: p/m, prompt: hi }';
const checks = ['identities', 'node-models'] as const;

interface Setup extends AisbfCheckOptions {
  readonly nodes?: typeof BROKEN;
  readonly keys?: string;
  /** The keys of the specs in a.yaml and b.yaml. */
  readonly a?: string;
  readonly b?: string;
}

interface Filter extends Omit<SelectedFile, 'file'> {
  readonly files?: readonly string[];
  readonly otherShard?: readonly string[];
  readonly deselectedTags?: readonly TagSet[];
}

/** Does what the plugin's runner process does for a cluster file and two spec files. */
async function run(
  { nodes = [good], keys = '', a = 'request: GET /', b = 'request: GET /', ...options }: Setup,
  { files = FILES, otherShard = [], deselectedTags = [], ...filter }: Filter = {},
) {
  const { folder } = await aProject({
    [CLUSTER]: `${tinyClusterFile(nodes)}specs: [a.yaml, b.yaml]\n${keys}`,
    'a.yaml': `- { name: a, ${a} }`,
    'b.yaml': `- { name: b, ${b} }`,
  });
  const select = (names: readonly string[]) => names.map((name) => ({ file: join(folder, name), ...filter }));
  const job = { options: { ...options, cluster: join(folder, CLUSTER) }, sessionFolder: folder, withAllure: false, isWatching: false };
  const selection = { files: select(files), filesOfOtherShards: select(otherShard), deselectedTags };
  const { testsOf, notices } = await runSpecs({ ...job, ...selection }, new AbortController().signal);
  const tests = files.flatMap((file) => {
    const own = testsOf(join(folder, file));
    return [...own.findings, ...own.checks, ...own.specs.flatMap((spec) => spec.tests)].map(({ name, outcome }) => ({
      file,
      name,
      ...outcome,
    }));
  });
  const red = tests.filter(({ state }) => state === 'failed' || state === 'broken');
  return { notices, tests, red, checks: testsOf(join(folder, CLUSTER)).checks.map(({ outcome }) => outcome.state) };
}

const waiver = (expires: string): string =>
  `waivers: [{ finding: node-lacks-global-token, culprits: [n3], reason: known, expires: ${expires} }]`;

test.each<[string, Setup, string[]]>([
  ['a wrong response', { checks, b: 'request: GET /, expect: { status: 418 }' }, ['b.yaml']],
  ['an unclear spec', { failOn: 'warning', b: 'request: GET /, expect: { json: { gone: { not: 1 } } }' }, ['b.yaml']],
  ['a missing permission', { a: 'request: GET /, skip: later', b: CHAT }, ['b.yaml']],
  ['a fault that only a check sees', { nodes: BROKEN, checks }, [CLUSTER]],
  ['a fault that a spec sees too', { nodes: BROKEN, checks, b: 'as: ops, request: GET /health' }, [CLUSTER, 'b.yaml']],
  ['a required check that does not apply', { keys: 'require: [shared-cache]' }, [CLUSTER]],
  ['an expired waiver', { failOn: 'warning', keys: waiver('2001-01-01') }, [CLUSTER]],
])('%s fails only its own files, and each of them again', async (_name, setup, files) => {
  expect([...new Set((await run(setup)).red.map(({ file }) => file))]).toEqual(files);
  for (const file of files) expect((await run(setup, { files: [file] })).red).not.toEqual([]);
});

test('a filter does not hide a finding about the cluster', async () => {
  const { red } = await run({ failOn: 'warning', keys: waiver('2001-01-01') }, { namePattern: /^b/ });
  expect(red.filter(({ name }) => name.startsWith('finding: '))).toMatchObject([{ file: 'b.yaml' }]);
});

test('answers that differ only in wording fail with one error', async () => {
  const { red } = await run({ nodes: [rome, oslo], allow: ['spends'], b: `${CHAT}, expect: { content: Paris }` });
  expect(red[0]?.message).toMatch(/Rome.*on n1.*\n.*Oslo.*on n2/);
  expect(red.map(({ message, diff }) => [message, diff])).toEqual(Array(3).fill([red[0]?.message, undefined]));
});

test('only an unset variable gets the advice on .env', async () => {
  await expect(run({ keys: `redis: { url: "\${NEVER_SET}" }` })).rejects.toThrow(/NEVER_SET is not set.*process.loadEnvFile\(\)/s);
  await expect(run({ keys: 'redsi: 1' })).rejects.toThrow(/^(?!.*loadEnvFile).*redsi/s);
});

describe('the test of a check', () => {
  test("fails with its finding's error", async () => {
    const { red, notices } = await run({ nodes: BROKEN, checks: ['identities', 'clock-skew'] });
    expect(red).toMatchObject([
      { name: expect.stringMatching(/^finding: .*n3/) },
      { name: expect.stringMatching(/^check identities: every node/), message: red[0]?.message, allure: undefined },
    ]);
    expect(notices).toEqual(['Checks: 1 passed, 1 failed, 0 skipped.', "Not tested: the other checks (set the option checks to 'all')."]);
  });

  test('is skipped if its failure is waived', async () => {
    const { tests, red } = await run({ nodes: BROKEN, checks: ['identities'], keys: waiver('2999-01-01') });
    expect(tests[1]).toMatchObject({ state: 'skipped', message: expect.stringMatching(/^waived until 2999/) });
    expect(red).toEqual([]);
  });

  test('exists if the check applies, and a green run says what it did not test', async () => {
    const { tests, notices, red } = await run({ quick: true });
    const testOf = (id: string) => tests.find(({ name }) => name.startsWith(`check ${id}:`));
    expect(['identities', 'auth-matrix', 'shared-cache', 'specs'].map((id) => testOf(id)?.state)).toEqual([
      'passed',
      'skipped',
      undefined,
      undefined,
    ]);
    expect(testOf('auth-matrix')?.message).toContain('the option quick');
    expect(notices.join('\n')).toMatch(/^Checks: \d+ passed, 0 failed.*Not tested: .*cache \(add "redis"/ms);
    expect(red).toEqual([]);
  });
});

test.each<[Filter, string[], RegExp]>([
  [{ files: [CLUSTER] }, ['passed', 'passed'], /^Checks: 2 passed[^"]*$/],
  [{ deselectedTags: [['smoke']] }, ['passed', 'passed'], /^Checks: 2 passed[^"]*$/],
  [
    { namePattern: /check identities/ },
    ['passed', 'skipped'],
    /'all'\)\.\nThe filter excludes "route chat" and 1 check in the cluster file\./,
  ],
  [
    { files: ['a.yaml', 'b.yaml'] },
    ['skipped', 'skipped'],
    /^The filter excludes "route chat" and 2 checks in the cluster file\. To run them: .*run .*aisbf-check.yaml'$/,
  ],
  [{ deselectedTags: [[]] }, ['skipped', 'skipped'], /^The filter excludes "route chat" and 2 checks/],
  [{ files: [CLUSTER], lines: [8] }, ['skipped', 'skipped'], /The filter excludes 2 checks/],
  [{ deselectedTags: [[], ['smoke']] }, ['skipped', 'skipped'], /^3 specs skipped: --tags-filter matches no spec/],
  [{ files: ['a.yaml'], otherShard: [CLUSTER, 'b.yaml'] }, ['skipped', 'skipped'], /^Another shard runs "route chat" and 2 checks\.$/],
  [{ files: ['a.yaml'], otherShard: ['b.yaml'] }, ['skipped', 'skipped'], /^The filter excludes "route chat" and 2 checks/],
  [{ files: [] }, ['skipped', 'skipped'], /^$/],
])('with the filter %o, the checks are %j', async (filter, states, notice) => {
  const sentBefore = good.requests.length;
  const result = await run({ checks, keys: 'routes: [{ id: chat, model: p/m }]', b: 'request: GET /, tags: [smoke]' }, filter);
  expect(result.checks).toEqual(states);
  expect(result.notices.join('\n')).toMatch(notice);
  expect(good.requests.includes('GET /api/models', sentBefore)).toBe(states[1] === 'passed');
});
