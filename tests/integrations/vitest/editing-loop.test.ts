import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { uniq } from 'es-toolkit';
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest';
import { CaseOutcomes } from '../../../packages/aisbf-check/src/vitest/case-outcomes.js';
import type { PassedTests, RunJob, SelectedFile } from '../../../packages/aisbf-check/src/vitest/plugin/protocol.js';
import { runSpecs } from '../../../packages/aisbf-check/src/vitest/plugin/spec-run.js';
import { holdPort } from '../../../packages/fake-aisbf/src/net/port-hold.js';
import { completion, runSpecs as runOnNodes, startCluster } from '../../runner/specs/scripted-cluster.js';
import { type Answer, errorOf, respondWith } from '../../runner/specs/scripted-providers.js';

afterEach(() => void vi.unstubAllEnvs());

const chat = (name: string, keys = '', model = 'east/big'): string =>
  `- { name: ${name}, chat: { model: ${model}, prompt: ${name} }, ${keys} }\n`;
const WRONG = 'expect: { content: Paris }';

/** Does what the runner processes of one watch session do, on two nodes. */
async function aSession(specs: string, answer: Answer = () => undefined, nodeIds = ['n1', 'n2']) {
  const sent: string[] = [];
  const respond = respondWith((received) => {
    const isToMember = specs.includes('rotation/') && !received.model.startsWith('rotation/');
    if (!received.isBuiltIn && !isToMember) sent.push(`${/spec-(\w)/.exec(received.prompt)?.[1]} ${received.node}`);
    return answer(received);
  });
  const setup = { nodeIds, clusterKeys: 'require: [specs]', files: { 'schema.json': '{ "required": ["id"] }' } };
  const { cluster, folder, env } = await startCluster(`defaults: { as: ops }\nspecs:\n${specs}`, respond, setup);
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  const file = join(folder, 'app.yaml');
  let passed: PassedTests = new Map();
  async function run(filter: Omit<SelectedFile, 'file'> = {}, more: Partial<RunJob> = {}) {
    const job = { options: { cluster, allow: ['spends' as const] }, sessionFolder: folder, withAllure: false, isWatching: true, passed };
    const result = await runSpecs({ ...job, files: [{ file, ...filter }], ...more }, new AbortController().signal);
    passed = result.passed ?? passed;
    const { specs: suites, findings } = result.testsOf(file);
    const tests = uniq(sent.splice(0)).toSorted();
    const outcomes = suites.map((suite) => suite.tests.map(({ outcome }) => outcome));
    const states = outcomes.map((ofSpec) => uniq(ofSpec.map(({ state }) => state)).join());
    return { ...result, findings, outcomes, states, tests, specs: uniq(tests.map(([name]) => name)).join('') };
  }
  const edit = (name: string, from: string | RegExp, to: string): void =>
    writeFileSync(join(folder, name), readFileSync(join(folder, name), 'utf8').replace(from, to));
  return { run, edit, file, sent };
}

test.for([
  ['an expectation', 'app.yaml', 'content: ok', 'content: { contains: o }', 'ac'],
  ['a comment that moves all specs', 'app.yaml', 'specs:', '# note\nspecs:', 'c'],
  ['the defaults', 'app.yaml', 'as: ops', 'as: ops, timeoutMs: 50000', 'abc'],
  ['a file that one spec loads', 'schema.json', 'id', 'model', 'bc'],
  ['the cluster file', 'aisbf-check.yaml', 'name: test', 'name: shop', 'abc'],
] as const)('saving %s sends the specs that it affects, and the one that failed', async ([, name, from, to, specs]) => {
  const { run, edit } = await aSession(
    chat('spec-a', 'expect: { content: ok }') + chat('spec-b', 'expect: { schema: ./schema.json }') + chat('spec-c', WRONG),
  );
  await run();
  edit(name, from, to);
  const states = [...['a', 'b'].map((spec) => (specs.includes(spec) ? 'passed' : 'skipped')), 'failed'];
  expect(await run({ isSaved: true })).toMatchObject({ specs, states });
  expect((await run()).specs).toBe('abc');
});

test('a spec is unchanged only once all its tests have passed, and a skipped spec beside it fails nothing', async () => {
  const { run, file } = await aSession(chat('spec-a'));
  await run({ namePattern: /n1/ });
  expect((await run({ isSaved: true })).specs).toBe('a');
  appendFileSync(file, chat('spec-b', 'skip: later'));
  const notices = [expect.stringContaining('1 spec skipped as unchanged')];
  expect(await run({ isSaved: true })).toMatchObject({ specs: '', states: ['skipped', 'skipped'], findings: [], notices });
});

test.for([
  ['a healthy run', chat('spec-a'), []],
  ['a warning', chat('spec-a', `${WRONG}, severity: warning`), [expect.stringMatching(/^WARNING .*spec-a/)]],
  ['an error that a retry may excuse', chat('spec-a', WRONG), []],
] as const)('a run that passes ends with the headlines of its warnings: %s', async ([, specs, warnings]) => {
  const { run } = await aSession(specs);
  expect((await run()).warnings).toEqual(warnings);
});

test('the id of a test sends only that test, and the id of a finding its file', async () => {
  const { run } = await aSession(chat('spec-a', WRONG) + chat('spec-b'));
  expect((await run({ positions: [3] })).tests).toEqual(['b n2']);
  expect((await run({ positions: [4] })).specs).toBe('ab');
});

test('a route that is missing on the only selected node is not called missing on all', async () => {
  const missing = { status: 400, json: { detail: "Rotation 'gone' not found. Available: ['alone']" } };
  const { run } = await aSession(chat('spec-a', '', 'rotation/gone'), () => missing);
  expect((await run({ positions: [1] })).findings).toMatchObject([{ name: expect.stringMatching(/is missing on n2$/) }]);
  expect((await run()).findings).toMatchObject([{ name: expect.stringContaining('No node has the route') }]);
});

test.for([
  [1, 'a', ['failed', 'skipped', 'skipped']],
  [3, 'ab', ['failed', 'failed', 'skipped']],
  [5, 'abc', ['failed', 'failed', 'passed']],
] as const)('--bail %d sends the specs %s', async ([bail, specs, states]) => {
  const { run } = await aSession(chat('spec-a', WRONG) + chat('spec-b', WRONG) + chat('spec-c'));
  expect(await run({}, { bail })).toMatchObject({ specs, states, closing: expect.arrayContaining([expect.stringMatching(/^ERROR/)]) });
});

test('tests that a dead provider keeps from being sent are skipped, and its finding fails', async () => {
  const { run } = await aSession(chat('spec-a') + chat('spec-b'), () => errorOf(503, 'down'));
  const { states, outcomes, findings, notices } = await run();
  expect(states[1]).toBe('skipped');
  expect(outcomes[1]?.[0]?.message).toMatch(/^not sent.*east.*\(finding: /);
  expect(findings).toMatchObject([{ outcome: { state: 'failed' } }]);
  expect(notices).toContainEqual(expect.stringMatching(/^\d tests skipped and not sent/));
});

test('without the plugin a filter can hide a finding, so a test that was not sent fails although its spec passed elsewhere', async () => {
  const onN2 = respondWith(({ node }) => (node === 'n2' ? errorOf(401, 'wrong key') : undefined));
  const specs = `defaults: { as: ops }\nspecs:\n${chat('spec-a')}${chat('spec-b')}`;
  const result = await runOnNodes(specs, onN2, { nodeIds: ['n1', 'n2'], allow: ['spends'] });
  const statesOfB = (showsEveryFinding: boolean) => {
    const outcomes = new CaseOutcomes(result, { withAllure: false, showsEveryFinding });
    return result.view.cases.filter(({ test }) => test.part === 'spec-b').map(({ id }) => outcomes.outcomeOf(id).state);
  };
  expect(statesOfB(false)).toEqual(['passed', 'broken']);
  expect(statesOfB(true)).toEqual(['passed', 'skipped']);
});

const eastFailsOn =
  (...nodes: string[]): Answer =>
  ({ node, model }) =>
    nodes.includes(node) && model.startsWith('east/') ? errorOf(401, 'wrong key') : undefined;

test('a retry does not call a route on the only node that a member has failed on, which could start a cooldown', async () => {
  const { run, sent } = await aSession(chat('spec-a', '', 'rotation/east-first'), eastFailsOn('n2'));
  const { tests, findings, retry } = await run();
  expect(tests).toEqual(['a n1']);
  const retried = await retry(findings[0]?.cases ?? [], 1);
  expect(sent).toEqual([]);
  expect(retried).toEqual([{ state: 'skipped', message: expect.stringMatching(/not sent: east already failed .* on n2/) }]);
});

test('a re-run still calls a route on each node if a member has failed on all nodes', async () => {
  const { run } = await aSession(chat('spec-a', '', 'rotation/east-first'), eastFailsOn('n1', 'n2'));
  expect((await run()).tests).toEqual(['a n1', 'a n2']);
  expect((await run()).tests).toEqual(['a n1', 'a n2']);
});

describe('a re-run after a spare has failed on n1 and n2', async () => {
  const closed = await holdPort();
  afterAll(() => closed.release());
  const THIRD_URL = /("id":"n3","url":)"[^"]*"/;

  test.for([
    ['calls the route if n3 is drained', '$&,"drain":{"reason":"new disk","expires":"2099-01-01"}', {}, true],
    ['withholds the route if n3 is down', `$1"http://127.0.0.1:${closed.port}"`, {}, false],
    ['withholds the route if the spare works on n3, which is not tested', '$&', { namePattern: /n[12]/ }, false],
  ] as const)('%s', async ([, thirdNode, filter, isSent]) => {
    const { run, edit } = await aSession(chat('spec-a', '', 'rotation/west-first'), eastFailsOn('n1', 'n2'), ['n1', 'n2', 'n3']);
    edit('aisbf-check.yaml', THIRD_URL, thirdNode);
    await run(filter);
    expect((await run(filter)).tests.length > 0).toBe(isSent);
  });
});

test('a test that is withheld for an earlier run says for how long, and how to go on sooner', async () => {
  let isRepaired = false;
  const { run } = await aSession(chat('spec-a', '', 'rotation/east-first'), (sent) => (isRepaired ? undefined : eastFailsOn('n2')(sent)));
  const messageOnN2 = async () => (await run()).outcomes[0]?.[1]?.message;
  expect(await messageOnN2()).toMatch(/^not sent: east already failed (?!.*Vitest)/);
  isRepaired = true;
  expect(await messageOnN2()).toMatch(/east failed an earlier attempt on n2\. .* for 300 s .* restart Vitest/);
});

test('different replies fail with one error, which has them and every missed expectation', async () => {
  const { run } = await aSession(chat('spec-a', 'expect: { contentJson: { price: 90, nights: 3 } }'), ({ node }) =>
    completion({ content: JSON.stringify({ nights: 2, by: node }) }),
  );
  const [first, second] = (await run()).outcomes.flat();
  expect(first?.message).toMatch(
    /^expected price .*\nAlso: expected nights .*, got 2\nReply: {"nights":2,"by":"n1"} \(on n1.*\nReply: .*n2/,
  );
  expect(second?.message).toBe(first?.message);
});
