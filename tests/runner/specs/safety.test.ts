import { setTimeout } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { failedCalls } from '../../../packages/aisbf-check/src/runner/failed-calls.js';
import { completion, runSpecs } from './scripted-cluster.js';

const WRITE = `- name: write
  as: probe
  on: nodes
  steps:
    - { request: POST /things/new, json: { name: "{{unique}}" }, capture: { id: id } }
    - { on: others, request: "GET /things/{{id}}" }
  cleanup:
    - request: DELETE /things/{{id}}`;

const CHAT = '- { name: chat, as: ops, chat: { model: alpha/m, prompt: hi } }';
const PROVIDER_DOWN = { status: 500, json: { detail: "Error code: 500 - {'error': 'down'}" } };

test('tests that write run one after the other, each with its cleanup', async () => {
  const { received, exitCode } = await runSpecs(WRITE, ({ node }) => ({ json: { id: `from-${node}` } }), { allow: ['mutates'] });
  expect(exitCode).toBe(0);
  expect(received.map(({ method, url }) => `${method} ${url}`)).toEqual(
    ['n1', 'n2', 'n3'].flatMap((node) => [
      'POST /things/new',
      `GET /things/from-${node}`,
      `GET /things/from-${node}`,
      `DELETE /things/from-${node}`,
    ]),
  );
});

test('an interruption during a write waits for it, cleans up, and begins no other write', async () => {
  const interruption = new AbortController();
  const { received, document } = await runSpecs(
    WRITE,
    () => {
      interruption.abort(new Error('Ctrl-C'));
      return { json: { id: 7 } };
    },
    { allow: ['mutates'], signal: interruption.signal },
  );
  expect(received.map(({ method, url }) => `${method} ${url}`)).toEqual(['POST /things/new', 'DELETE /things/7']);
  expect(document.exitCode).toBe(2);
});

test('a cleanup runs after a failed step and past the budget', async () => {
  const { received } = await runSpecs(WRITE, ({ method }) => ({ status: method === 'GET' ? 404 : 200, json: { id: 7 } }), {
    allow: ['mutates'],
    clusterKeys: 'budget: { requests: 3 }',
  });
  expect(received.map(({ method }) => method)).toEqual(['POST', 'GET', 'GET', 'DELETE']);
});

test.each([
  [
    'fails',
    ({ method }: { method: string }) => ({ status: method === 'DELETE' ? 500 : 200, json: { id: 7 } }),
    /status 500\. Please run:\nDELETE \/things\/7$/,
  ],
  ['lacks its captured id', () => ({ json: {} }), /could not be sent\. Please run:\nDELETE \/things\/\{\{id\}\}$/],
])('a cleanup that %s fails the run and says what was left', async (_, respond, message) => {
  const { view, exitCode } = await runSpecs(WRITE, respond, { allow: ['mutates'], nodes: ['n1'] });
  expect(view.record.ended?.problems).toEqual([expect.stringMatching(message)]);
  expect(exitCode).toBe(1);
});

test.each([
  ['removes the data', { n1: 502, n2: 404, n3: 200 }, ['n1', 'n2', 'n3'], undefined],
  ['finds nothing, so the data counts as left', { n1: 503, n2: 404, n3: 404 }, ['n1', 'n2', 'n3'], [expect.stringContaining('status 503')]],
  ['is not asked if the first one refuses', { n1: 403, n2: 200, n3: 200 }, ['n1'], [expect.stringContaining('status 403')]],
])('after a failed cleanup, another node %s', async (_, statuses, asked, problems) => {
  const statusOf = new Map(Object.entries(statuses));
  const { view, received, exitCode } = await runSpecs(
    WRITE.replace('on: nodes', 'on: n1'),
    ({ method, node }) => ({ status: (method === 'DELETE' && statusOf.get(node)) || 200, json: { id: 7 } }),
    { allow: ['mutates'] },
  );
  expect(received.filter(({ method, url }) => `${method} ${url}` === 'DELETE /things/7').map(({ node }) => node)).toEqual(asked);
  expect(view.record.ended?.problems).toEqual(problems);
  expect(exitCode).toBe(1);
});

test.each([
  ['without the permissions they are skipped', {}, 0],
  ['require makes that inconclusive', { clusterKeys: 'require: [specs]' }, 2],
  ['production is not changed', { environment: 'prod', allow: ['mutates'] as const }, 2],
])('specs with side effects: %s', async (_, options, exitCode) => {
  const run = await runSpecs(`${WRITE}\n${CHAT}\n- { name: read, request: GET /x }`, () => ({}), options);
  expect(run.received.map(({ url }) => url)).toEqual(['/x', '/x', '/x']);
  expect(run.exitCode).toBe(exitCode);
});

test('a provider that failed on a node gets no second call there: not from passes, within, another spec or a later run', async () => {
  const specFile = `- { name: attempts, as: ops, passes: 1 of 3, chat: { model: alpha/m, prompt: hi } }
- { name: polls, as: ops, within: 1s, chat: { model: alpha/m, prompt: hi } }
- { name: raw, as: ops, request: POST /api/alpha/chat/completions, json: { model: x/m, messages: [] } }`;
  const first = await runSpecs(specFile, () => PROVIDER_DOWN, { allow: ['spends'] });
  expect(first.received.map(({ node }) => node).toSorted()).toEqual(['n1', 'n2', 'n3']);
  expect(first.findings).toMatchObject([{ id: 'provider-down', suspects: ['alpha'] }]);
  const second = await runSpecs(specFile, () => PROVIDER_DOWN, { allow: ['spends'], failedProviders: failedCalls(first.view.record) });
  expect(second.received).toEqual([]);
  expect(second.exitCode).toBe(2);
});

test('a spec that expects an error of the provider waits for the other chats', async () => {
  const specFile = `- { name: error, as: ops, chat: { model: alpha/missing, prompt: hi }, expect: { status: 500 } }\n${CHAT}`;
  const respond = ({ body }: { body: Buffer }) => (body.includes('missing') ? PROVIDER_DOWN : completion({ content: 'hi' }));
  expect(await runSpecs(specFile, respond, { allow: ['spends'] })).toMatchObject({ exitCode: 0, findings: [] });
});

test('the endpoint that puts a provider into cooldown needs harm, and the path of a user does not', async () => {
  const specFile = `- { name: global, as: ops, request: POST /api/v1/embeddings, json: { model: alpha/e, input: a } }
- { name: user, as: alice, mayForwardToken: true, request: POST /api/u/alice/embeddings, json: { model: alpha/e, input: a } }`;
  const { received, results, document } = await runSpecs(specFile, () => ({ json: { data: [] } }), { allow: ['spends'] });
  expect(new Set(received.map(({ url }) => url))).toEqual(new Set(['/api/u/alice/embeddings']));
  expect(results[0]?.reason).toContain('always returns 500');
  expect(document).toMatchObject({ exitCode: 2, findings: [] });
  expect(JSON.stringify(document)).toContain('--allow harm');
});

test('a chat whose time is limited is alone on its node', async () => {
  const specFile = ['alpha', 'beta', 'gamma']
    .map(
      (provider) =>
        `- { name: ${provider}, as: ops, on: [n1], chat: { model: ${provider}/m, prompt: hi }, expect: { maxLatencyMs: 60000 } }`,
    )
    .join('\n');
  const inFlight = { now: 0, max: 0 };
  const respond = async () => {
    inFlight.max = Math.max(inFlight.max, ++inFlight.now);
    // A second chat that was sent beside this one has time to arrive.
    await setTimeout(20);
    inFlight.now--;
    return completion({ content: 'hi' });
  };
  expect((await runSpecs(specFile, respond, { allow: ['spends'] })).received).toHaveLength(3);
  expect(inFlight.max).toBe(1);
});
