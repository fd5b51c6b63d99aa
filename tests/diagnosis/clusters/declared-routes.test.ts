import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { parseCluster } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import { defaultFiles } from '../../../packages/fake-aisbf/src/standalone/default-files.js';
import type { FakeAisbf } from '../../../packages/fake-aisbf/src/standalone/fake-aisbf.js';
import { startFakeAisbf } from '../../../packages/fake-aisbf/src/standalone/start-fake-aisbf.js';
import { runAndReplay } from '../../support/live-and-replay.js';
import { repeatIfBusy } from '../../support/repeat-if-busy.js';
import { wasTooBusy } from './diagnose-lab.js';

/** The nodes share this process, which that check would rightly report. */
const CHECKS = allChecks.filter(({ id }) => id !== 'separate-processes');

const OPS = { id: 'ops', kind: 'global', token: `\${OPS}` };
const ALICE = { username: 'alice', token: `\${ALICE}` };

/** Writes the default configuration with another type for the provider alpha, and with a rotation `only` that has no other member. */
function homeWith(type: string): string {
  const home = mkdtempSync(join(tmpdir(), 'aisbf-check-home-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const files = JSON.parse(JSON.stringify(defaultFiles([])));
  files.providers.providers.alpha.type = type;
  files.rotations.rotations.only = {
    model_name: 'only',
    providers: [{ provider_id: 'alpha', models: [{ name: 'chat-model', weight: 1 }] }],
  };
  files.autoselect.auto.available_models[0].model_id = 'only';
  mkdirSync(join(home, '.aisbf'));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(home, '.aisbf', `${name}.json`), JSON.stringify(content));
  return home;
}

async function twoNodes(typeOfAlpha = 'kilo'): Promise<readonly FakeAisbf[]> {
  const home = homeWith(typeOfAlpha);
  const nodes = await Promise.all([startFakeAisbf({ home }), startFakeAisbf({ home })]);
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  return nodes;
}

async function diagnose(nodes: readonly FakeAisbf[], file: object) {
  const text = stringify({ nodes: nodes.map(({ url }) => url), identities: [OPS, ALICE], limits: { observeMs: 0 }, ...file });
  const env = { OPS: nodes[0]?.globalToken, ALICE: nodes[0]?.user.token };
  const cluster = parseCluster(text, { file: 'aisbf-check.yaml', env, readFile: () => '' });
  const run = () => runAndReplay({ cluster, checks: CHECKS, allow: ['spends'] });
  // A run on an overloaded machine discounts its time-outs, so it proves nothing about them and is repeated.
  const { document, view } = await repeatIfBusy(run, (result) => result.document.exitCode === 2 && wasTooBusy(result));
  const resultsOf = (check: string) => view.cases.filter(({ test }) => test.check === check).map(({ result }) => result.status);
  return {
    ...document,
    view,
    resultsOf,
    titles: document.findings.map(({ title }) => title),
    facts: document.findings.flatMap(({ evidence }) => evidence.facts),
  };
}

const route = (model: string, more: object = {}) => ({ id: 'app', model, identities: ['ops'], ...more });

describe('a user without the role admin', () => {
  const title = '"alice" cannot call rotation chat without the role admin';

  test.each([
    ['is listed for a global route', { routes: [route('rotation:chat', { identities: ['ops', 'alice'] })] }],
    ['is the only identity', { identities: [ALICE], routes: ['rotation:chat'] }],
  ])('fails the run if the user %s', async (_, file) => {
    expect(await diagnose(await twoNodes(), file)).toMatchObject({ exitCode: 1, titles: [title] });
  });

  test('does not fail a route without identities that another identity calls', async () => {
    expect(await diagnose(await twoNodes(), { routes: ['rotation:chat'] })).toMatchObject({ exitCode: 0, titles: [] });
  });
});

describe('an expectation that fails on every node', () => {
  test.each([
    ['alpha/chat-model', { content: 'Paris' }, 'expected: content that matches Paris', /^received: ".+"/],
    ['rotation:chat', { content: 'Paris', maxTokens: 1000 }, 'expected: content that matches Paris', /^received: ".+"/],
    ['alpha/chat-model', { status: 403 }, 'expected: status 403', /^received: 200$/],
    ['rotation:absent', { status: 403 }, 'expected: status 403', /^received: 400 .*not found/],
  ])('of %s, %j, is reported as a separate finding', async (model, expectation, expected, received) => {
    const other = route('beta/chat-model', { id: 'other' });
    const { exitCode, findings, facts } = await diagnose(await twoNodes(), { routes: [route(model, { expect: expectation }), other] });
    expect(findings).toMatchObject([{ id: 'route-expectation-fails', fix: null, culprits: [{ factor: 'route', level: 'app' }] }]);
    expect(facts).toEqual(expect.arrayContaining([expected, expect.stringMatching(received)]));
    expect(exitCode).toBe(1);
  });

  test.each([
    [{ maxLatencyMs: 100 }, 'expected: at most 100 ms (maxLatencyMs)'],
    [{ maxTokens: 1 }, 'expected: at most 1 tokens (maxTokens)'],
  ])('of a limit, %j, is reported with the fix route-policy', async (expectation, expected) => {
    const nodes = await twoNodes();
    for (const node of nodes) node.behave({ kind: 'slow', ms: 'maxLatencyMs' in expectation ? 2500 : 0 });
    const { findings, facts } = await diagnose(nodes, { routes: [route('rotation:only', { expect: expectation })] });
    expect(findings).toMatchObject([{ id: 'route-expectation-fails', fix: 'route-policy' }]);
    expect(facts).toContain(expected);
  });

  test('is not reported if one node meets it', async () => {
    const nodes = await twoNodes();
    nodes[0]?.behave({ kind: 'same-text', text: 'Paris' });
    const { exitCode, findings } = await diagnose(nodes, { routes: [route('alpha/chat-model', { expect: { content: 'Paris' } })] });
    expect(findings.map(({ id }) => id)).not.toContain('route-expectation-fails');
    expect(exitCode).toBe(1);
  });

  test('a route that expects a rejection and gets it passes', async () => {
    const rejected = route('alpha/chat-model', { identities: ['alice'], expect: { status: 400 } });
    expect(await diagnose(await twoNodes(), { routes: [rejected] })).toMatchObject({ exitCode: 0, titles: [] });
  });
});

describe('a provider that fails', () => {
  test.each([
    ['openai', 'rotation:only'],
    ['anthropic', 'alpha/chat-model'],
  ])('is reported as a defect of the release if it has the type %s and %s calls it', async (type, model) => {
    const { exitCode, titles, facts } = await diagnose(await twoNodes(type), { routes: [route(model)] });
    expect(titles).toEqual([`AISBF 0.99.87 cannot call providers of type ${type}`]);
    expect(facts).toContain('declared routes that failed or were skipped as a result: app');
    expect(exitCode).toBe(1);
  });

  test("a user's own autoselect is reported as a defect of the release", async () => {
    const { exitCode, findings } = await diagnose(await twoNodes(), { routes: [route('user-autoselect:mine', { identities: ['alice'] })] });
    expect({ exitCode, findings }).toMatchObject({ exitCode: 1, findings: [{ id: 'release-defect' }] });
  });

  test('beside a healthy member passes with a warning that names it', async () => {
    const nodes = await twoNodes();
    for (const node of nodes) node.behave({ kind: 'status', status: 500 }, 'alpha');
    const { exitCode, findings, inconclusive } = await diagnose(nodes, { routes: [route('rotation:chat')], require: ['node-health'] });
    expect(findings).toMatchObject([{ id: 'provider-down-covered', severity: 'warning', culprits: [{ level: 'alpha' }] }]);
    expect({ exitCode, inconclusive }).toEqual({ exitCode: 0, inconclusive: [] });
  });

  test('as the only member of an autoselect fails the run, although another provider may be its selection model', async () => {
    const nodes = await twoNodes();
    for (const node of nodes) node.behave({ kind: 'status', status: 500 }, 'alpha');
    const { exitCode, facts } = await diagnose(nodes, { routes: [route('autoselect:auto'), route('beta/chat-model', { id: 'other' })] });
    expect(facts).toContain('declared routes that have no working provider left: app');
    expect(exitCode).toBe(1);
  });

  test('with empty completions fails the run, although its rotation has another member', async () => {
    const nodes = await twoNodes();
    for (const node of nodes) node.behave({ kind: 'same-text', text: '' }, 'alpha');
    expect(await diagnose(nodes, { routes: [route('rotation:chat')] })).toMatchObject({
      exitCode: 1,
      titles: ['Provider alpha returns empty replies on every node'],
    });
  });
});

describe('a declared stream', () => {
  const streamed = (more: object = {}) => route('rotation:only', { expect: { streaming: true }, ...more });

  test('passes over a provider type whose streams the release ends early', async () => {
    const { exitCode, resultsOf } = await diagnose(await twoNodes('codex'), { routes: [streamed()] });
    expect({ exitCode, streams: resultsOf('streaming') }).toEqual({ exitCode: 0, streams: ['pass', 'pass'] });
  });

  test('is replaced by a plain chat for Ollama, and the report names the key that sends it', async () => {
    const { exitCode, inconclusive, resultsOf, view } = await diagnose(await twoNodes('ollama'), { routes: [streamed()] });
    expect(resultsOf('route-matrix')).toEqual(['pass', 'pass']);
    expect(view.record.observations.filter(({ question }) => question.kind === 'http' && question.chat?.stream)).toEqual([]);
    expect(inconclusive).toMatchObject([
      {
        check: 'streaming',
        reason: expect.stringMatching(/0\.99\.87, .* Ollama .* cooldown/),
        hint: expect.stringContaining('forceStream: true'),
      },
    ]);
    expect(exitCode).toBe(2);
  });

  test('shows the defect with forceStream', async () => {
    expect(await diagnose(await twoNodes('ollama'), { routes: [streamed({ forceStream: true })] })).toMatchObject({
      exitCode: 1,
      titles: ['AISBF 0.99.87 cannot stream from providers of type ollama'],
    });
  });
});

describe('a slow model', () => {
  test('passes although it exceeds the time limit of other requests, with a remark that it blocks its node', async () => {
    const nodes = await twoNodes();
    for (const node of nodes) node.behave({ kind: 'slow', ms: 12_000 }, 'alpha');
    const { exitCode, titles, remarks } = await diagnose(nodes, { routes: [route('alpha/chat-model')] });
    expect({ exitCode, titles }).toEqual({ exitCode: 0, titles: [] });
    expect(remarks).toContainEqual(expect.stringMatching(/^chats with alpha take at least \d+ s, and block all other requests/));
  });

  test('still fails at its timeoutMs if a chat with a longer limit is queued behind it', async () => {
    const nodes = await twoNodes();
    for (const node of nodes) node.behave({ kind: 'slow', ms: 6000 }, 'alpha');
    const routes = [route('alpha/chat-model', { timeoutMs: 2500 }), route('beta/chat-model', { id: 'other' })];
    const { exitCode, findings } = await diagnose(nodes, { routes });
    expect(findings).toMatchObject([{ culprits: [{ factor: 'provider', level: 'alpha' }] }]);
    expect(exitCode).toBe(1);
  });

  test("fails after the route's timeoutMs, and the finding names that key", async () => {
    const nodes = await twoNodes('ollama');
    for (const node of nodes) node.behave({ kind: 'hang' }, 'alpha');
    const { findings, facts } = await diagnose(nodes, { routes: [route('alpha/chat-model', { timeoutMs: 8000 })] });
    expect(findings).toMatchObject([{ id: 'provider-slow', fix: 'route-policy' }]);
    expect(facts).toContain('time limit: 8 s (routes[].timeoutMs)');
  });
});
