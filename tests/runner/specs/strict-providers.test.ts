import { expect, test } from 'vitest';
import { streaming } from '../../../packages/aisbf-check/src/checks/audit/streaming/check.js';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { completion, type Received, type Reply, runSpecs, stream } from './scripted-cluster.js';

const member = (provider: string, weight: number) => ({ name: 'm', provider_id: provider, weight });
const PAGES: Record<string, unknown> = {
  '/api/rotations': { support: { model_name: 'support', models: [member('alpha', 9), member('beta', 1)] } },
  '/api/v1/providers': { providers: { alpha: { type: 'kilo', endpoint: null }, beta: { type: 'kilo', endpoint: null } } },
};

interface Chat {
  readonly model: string;
  readonly messages: readonly { readonly role: string; readonly content: string }[];
  readonly stream?: boolean;
}

/** @param whyRejected returns the provider's message if it rejects a chat */
async function run(specFile: string, options: Parameters<typeof runSpecs>[2] = {}, whyRejected = (_chat: Chat): string | false => false) {
  const chats: Chat[] = [];
  const respond = ({ method, url, body }: Received): Reply => {
    if (method === 'GET') return { json: PAGES[url] ?? { status: 'ok' } };
    const chat: Chat = JSON.parse(String(body));
    chats.push(chat);
    const message = whyRejected(chat);
    if (message) return { status: 500, json: { detail: `Error code: 400 - {'error': {'message': '${message}'}}` } };
    return chat.stream ? stream([{ content: 'ok' }]) : completion({ content: 'ok' }, { object: 'chat.completion', created: 1, model: 'm' });
  };
  return { ...(await runSpecs(specFile, respond, { allow: ['spends'], ...options })), chats };
}

const spec = (chat: object): string => JSON.stringify([{ name: 's', as: 'ops', chat: { model: 'alpha/m', ...chat } }]);

test.each([
  ['routes: [alpha/m]', false],
  ['routes: [{ id: a, model: alpha/m, expect: { streaming: true } }]', true],
  ['routes: [{ id: a, model: alpha/m, forceStream: true }]', true],
  ['routes: [alpha/m]\nrequire: [streaming]', true],
])('%j is streamed: %s', async (clusterKeys, isStreamed) => {
  // Without `skipped`, the list would count as `--check streaming`, which accepts any stream.
  const { chats } = await run(spec({ prompt: 'hi' }), { checks: [routeMatrix, streaming], skipped: [], clusterKeys });
  expect(chats.length).toBeGreaterThan(0);
  expect(chats.some((chat) => chat.stream)).toBe(isStreamed);
});

test.each([
  ['alpha/m', false],
  ['rotation:support', false],
  ['rotation:support', true],
])('a streamed spec of %s passes on every node if its model only streams (quick: %s)', async (model, quick) => {
  const rejectsPlainChats = (chat: Chat) => !chat.stream && chat.model !== 'beta/m' && 'This model only support stream mode';
  const { exitCode, findings, results } = await run(spec({ model, prompt: 'hi', stream: true }), { quick }, rejectsPlainChats);
  expect({ exitCode, findings, results: results.map(({ status }) => status) }).toEqual({
    exitCode: 0,
    findings: [],
    results: Array(3).fill('pass'),
  });
});

test.each([
  [{ user: 'Hi', assistant: '{' }, ['user']],
  [{ system: 'Greet', user: '' }, ['system']],
  [{ assistant: 'Once upon' }, ['assistant']],
])('of the messages %j, the cache marker changes %j', async (texts, changedRoles) => {
  const messages = Object.entries(texts).map(([role, content]) => ({ role, content }));
  const { chats } = await run(spec({ messages }));
  const changed = chats[0]?.messages.filter(({ content }, index) => content !== messages[index]?.content);
  expect(changed?.map(({ role }) => role)).toEqual(changedRoles);
});
