import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pick } from 'es-toolkit';
import { afterAll, afterEach, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { notTestedSentences } from '../../packages/aisbf-check/src/report/not-tested.js';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { send } from '../../packages/lab/src/support/send.js';
import { runAndReplay } from '../support/live-and-replay.js';

const lab = await startLab({ engine: 'native', nodes: 2, identities: ['ops', 'admin'], routes: ['direct-beta'] });
afterAll(() => lab.stop());
afterEach(() => lab.reset());

const { responsePrefix } = lab.spec.environments.production;
const declared = parse(lab.clusterFile);
const QUESTION = { model: 'rotation/coding-quick', messages: [{ role: 'user', content: 'Hello?' }] };

const keysLike = async (pattern: string) => z.array(z.string()).parse(await lab.redis.command('KEYS', pattern));

async function applicationAsks(chat: object, node = 'aisbf-1'): Promise<string> {
  const { status, text } = await send(`${lab.node(node).url}/api/v1/chat/completions`, { token: lab.token('ops'), json: chat });
  expect(status, text).toBe(200);
  return text;
}

/** Leaves an application's answer in the cache, three hours old and no longer what the spec expects. Returns its key. */
async function cacheOldAnswer(chat: object): Promise<string> {
  await applicationAsks(chat, 'aisbf-2');
  // An autoselect's call of its selection model has an entry too, with a limit of 100 tokens.
  const key = (await keysLike(`${responsePrefix}*`)).find((one) => !one.endsWith('|max_tokens:100')) ?? expect.unreachable();
  const entry = JSON.parse(String(await lab.redis.command('GET', key)).replace('hello from', 'goodbye from'));
  await lab.redis.command('SET', key, JSON.stringify({ ...entry, created: entry.created - 3 * 3600 }), 'KEEPTTL');
  return key;
}

async function runGate(chat: object, keys: object = {}, spec: object = {}, env: object = {}) {
  const cluster = join(lab.internals.watchdog.dir, 'cached-answers.yaml');
  const specs = [{ name: 'the bot greets', as: 'ops', chat, expect: { content: { contains: 'hello from' } }, ...spec }];
  writeFileSync(cluster, JSON.stringify({ ...pick(declared, ['nodes', 'entry', 'identities', 'redis', 'neighbours']), specs, ...keys }));
  return runAndReplay({ cluster, env: { ...lab.env, ...env }, quick: true, allow: ['spends'] });
}

async function gate(...args: Parameters<typeof runGate>) {
  const { document, view } = await runGate(...args);
  const unmarkedChats = view.record.observations.filter(
    ({ question, outcome }) => question.step?.markedChat && outcome.kind !== 'withheld',
  );
  return {
    findings: document.findings.map(({ id }) => id),
    unmarkedChats: unmarkedChats.length,
    notTested: notTestedSentences(document, true).filter((sentence) => sentence.includes('cached responses to')),
  };
}

const addOtherKeys = () => lab.redis.command('EVAL', "for n = 1, 2000 do redis.call('set', 'cart:' .. n, 1) end", '0');

const parts = [
  { type: 'text', text: 'Grüße,' },
  { type: 'image_url', image_url: { url: 'data:,' } },
  { type: 'text', text: '世界' },
];
const tools = [{ type: 'function', function: { name: 'get_order', description: 'Größe 📦', parameters: { type: 'object' } } }];
const afterToolCall = [
  { role: 'assistant', content: null, tool_calls: [{ id: 'c', type: 'function', function: { name: 'get_order', arguments: '{}' } }] },
  { role: 'tool', tool_call_id: 'c', content: 'shipped' },
];

test.each<[string, object, object?]>([
  ['a rotation', QUESTION],
  ['an autoselect', { ...QUESTION, model: 'autoselect/coding-default' }],
  ['a provider', { ...QUESTION, model: 'beta/chat-model' }],
  ['a chat with parameters', { ...QUESTION, temperature: 0.2, max_tokens: 50, tools, tool_choice: 'none' }],
  ['a chat with parts and a tool call', { ...QUESTION, messages: [{ role: 'user', content: parts }, ...afterToolCall] }],
  ['a rotation, with limits.maxAnswerTokens', QUESTION, { maxAnswerTokens: 256 }],
])('an old answer of %s is found among more keys than a scan covers', async (_name, chat, limits) => {
  await cacheOldAnswer(chat);
  await addOtherKeys();
  expect(await gate(chat, { limits: { ...limits, maxScannedKeys: 1 } })).toEqual({
    findings: ['cached-response-outdated'],
    unmarkedChats: 1,
    notTested: [],
  });
});

test("a spec's own text is not sent if the cache holds no answer to it", async () => {
  await cacheOldAnswer({ ...QUESTION, model: 'rotation/coding-thorough' });
  expect(await gate(QUESTION)).toEqual({ findings: [], unmarkedChats: 0, notTested: [] });
});

const asRoute = (model: string) => ({
  specs: undefined,
  routes: [{ id: 'greeter', model, identities: ['ops'], expect: { prompt: 'Hello?', content: 'hello from' } }],
  limits: { maxAnswerTokens: 256 },
});

test.each(['rotation/coding-quick', 'beta/chat-model'])('an old answer to the prompt of the route %s is found', async (model) => {
  await cacheOldAnswer({ ...QUESTION, model });
  expect(await gate({}, asRoute(model))).toEqual({ findings: ['cached-response-outdated'], unmarkedChats: 1, notTested: [] });
});

test("a route's prompt is sent only once an application has cached it, and a right answer passes", async () => {
  expect(await gate({}, asRoute(QUESTION.model))).toEqual({ findings: [], unmarkedChats: 0, notTested: [] });
  const callsBefore = await lab.upstreams.count('beta');
  await applicationAsks(QUESTION);
  expect(await lab.upstreams.count('beta')).toBe(callsBefore + 1);
  expect(await gate({}, asRoute(QUESTION.model))).toEqual({ findings: [], unmarkedChats: 1, notTested: [] });
});

test.each([
  ['2 of 3', 'warning', 0],
  ['2 of 2', 'error', 1],
])('an old answer to a spec with passes: %s has the severity %s', async (passes, severity, exitCode) => {
  await cacheOldAnswer(QUESTION);
  const { document } = await runGate(QUESTION, {}, { passes });
  expect(document).toMatchObject({ exitCode, findings: [{ id: 'cached-response-outdated', severity }] });
});

test('cached errors fail the gate, and accuse no provider', async () => {
  const chats = ['Hello?', 'Hi?', 'Hey?'].map((content) => ({ model: 'beta/chat-model', messages: [{ role: 'user', content }] }));
  for (const chat of chats) await applicationAsks(chat);
  const error = JSON.stringify({ error: { code: 502, message: 'overloaded' } });
  for (const key of await keysLike(`${responsePrefix}*`)) await lab.redis.command('SET', key, error, 'KEEPTTL');
  const { document, view } = await runGate({}, { specs: chats.map((chat, nth) => ({ name: `spec ${nth}`, as: 'ops', chat })) });
  expect(document).toMatchObject({ exitCode: 1, findings: [{ id: 'cached-response-outdated', severity: 'error' }] });
  expect(view.cases.filter(({ result }) => result.code === 'outdated-answer')).toHaveLength(3);
});

const untested = (advice: string) => ({ unmarkedChats: 0, notTested: [expect.stringContaining(advice)] });

test('an entry with other parameters is not tested', async () => {
  await cacheOldAnswer({ ...QUESTION, temperature: 0 });
  expect(await gate(QUESTION)).toEqual({ findings: [], ...untested("the application's temperature") });
});

test('a search that ends at the limit is reported', async () => {
  await addOtherKeys();
  expect(await gate(QUESTION, { limits: { maxScannedKeys: 1 } })).toEqual({ findings: [], ...untested('limits.maxScannedKeys') });
});

test('four specs need no more scans than one', async () => {
  async function scansFor(names: readonly string[]) {
    await lab.reset();
    await lab.redis.command('CONFIG', 'RESETSTAT');
    await gate(QUESTION, { specs: names.map((name) => ({ name, as: 'ops', chat: { model: QUESTION.model, prompt: name } })) });
    return /cmdstat_scan:calls=(\d+)/.exec(String(await lab.redis.command('INFO', 'commandstats')))?.[1] ?? expect.unreachable();
  }
  expect(await scansFor(['a', 'b', 'c', 'd'])).toBe(await scansFor(['a']));
});

test('an old answer under another prefix than the declared one is found', async () => {
  await cacheOldAnswer(QUESTION);
  expect((await gate(QUESTION, { redis: { ...declared.redis, responsePrefix: 'other:' } })).findings).toContain('cached-response-outdated');
});

test('an entry that is about to expire is not tested', async () => {
  const key = await cacheOldAnswer(QUESTION);
  const keepShort = setInterval(() => void lab.redis.command('EXPIRE', key, '10'), 1000);
  onTestFinished(() => clearInterval(keepShort));
  await lab.redis.command('EXPIRE', key, '10');
  expect(await gate(QUESTION)).toEqual({ findings: [], ...untested('about to expire') });
});

test.each<[string, object, object, string]>([
  ['a spec through the balancer', {}, { on: ['balancer'] }, 'cache: allow'],
  ['a node with several workers', { nodes: declared.nodes.map((node: object) => ({ ...node, workers: 2 })) }, {}, 'cache: allow'],
])('an entry is not tested with %s', async (_name, keys, spec, advice) => {
  await cacheOldAnswer(QUESTION);
  expect(await gate(QUESTION, keys, spec)).toMatchObject(untested(advice));
});

test('an entry with other parameters is not tested with an account that may not scan', async () => {
  await cacheOldAnswer({ ...QUESTION, temperature: 0 });
  await lab.redis.command('ACL', 'SETUSER', 'no_scan', 'on', '>no-scan-password', '~*', '+@all', '-scan');
  const url = Object.assign(new URL(lab.env['AISBF_REDIS_URL'] ?? ''), { username: 'no_scan', password: 'no-scan-password' }).href;
  expect(await gate(QUESTION, {}, {}, { AISBF_REDIS_URL: url })).toMatchObject(untested('SCAN'));
});

test.each(['node-memory-cache', 'node-other-redis-db', 'node-other-prefix'] as const)(
  'with %s, the entry of another node does not make the node cache the text',
  async (fault) => {
    await lab.inject(fault, { on: 'aisbf-1' });
    await cacheOldAnswer(QUESTION);
    expect((await gate(QUESTION)).unmarkedChats).toBe(0);
    const callsBefore = await lab.upstreams.count('beta');
    await applicationAsks(QUESTION);
    expect(await lab.upstreams.count('beta')).toBe(callsBefore + 1);
  },
);
