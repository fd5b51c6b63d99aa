import { expect, test } from 'vitest';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { completion, runSpecs, stream } from './scripted-cluster.js';
import { respondWith } from './scripted-providers.js';

const parts = (text: string) => ({ content: [{ type: 'text', text }] });
const call = (values: unknown) => ({
  content: null,
  tool_calls: [{ id: 'call_1', type: 'function', function: { name: 'f', arguments: values } }],
});
const specWith = (expectation: string) => `- { name: s, as: ops, chat: { model: alpha/m, prompt: hi }, expect: { ${expectation} } }`;
const ONE_NODE = { nodeIds: ['n1'], allow: ['spends'] } as const;

const CONTENT_IS_LIST = 'a text in choices[0].message.content, got a list';
const ARGUMENTS = 'a text in choices[0].message.tool_calls[0].function.arguments';

test.each([
  ['content: { contains: 30 days }', parts('Within 30 days.'), CONTENT_IS_LIST],
  ['contentJson: { id: 1 }', parts('{"id": 1}'), CONTENT_IS_LIST],
  ['contentSchema: { type: object }', parts('{}'), CONTENT_IS_LIST],
  ['toolCall: { name: f }', { ...call('{}'), ...parts('One moment.') }, CONTENT_IS_LIST],
  ['toolCall: { name: f, arguments: { id: 1 } }', call({ id: 1 }), `${ARGUMENTS}, got a map`],
  ['toolCall: { name: f }', call(null), `${ARGUMENTS}, got nothing`],
])('%s fails for %j, and names json', async (expectation, message, reason) => {
  const { results } = await runSpecs(specWith(expectation), () => completion(message), ONE_NODE);
  expect(results).toMatchObject([{ status: 'fail', reason: expect.stringContaining(reason) }]);
  expect(results[0]?.reason).toContain('under json');
});

test.each([
  ['json: { "choices[0].message.content[0].text": { contains: 30 days } }', parts('Within 30 days.')],
  ['finishReason: stop', parts('Within 30 days.')],
  ['toolCall: { name: f, arguments: { id: 1 } }', call('{"id": 1}')],
  ['toolCall: { name: f }', { tool_calls: [{ function: { name: 'f', arguments: '' } }] }],
  ['content: Hi', { content: 'Hi', role: null, tool_calls: null, reasoning: [{ text: 'A greeting.' }] }],
])('%s passes for %j', async (expectation, message) => {
  const { results } = await runSpecs(specWith(expectation), () => completion(message), ONE_NODE);
  expect(results).toMatchObject([{ status: 'pass' }]);
});

test('a list of parts fails a route that expects a content, and no other route', async () => {
  const clusterKeys = `routes:
  - { id: policy, model: alpha/m, identities: [ops], expect: { content: 30 days } }
  - { id: plain, model: beta/m, identities: [ops] }`;
  const options = { ...ONE_NODE, clusterKeys, checks: [routeMatrix] };
  const { view } = await runSpecs(specWith('status: 200'), () => completion(parts('Within 30 days.')), options);
  const resultOf = (route: string) => view.cases.find(({ test }) => test.route === route)?.result;
  expect(resultOf('policy')).toMatchObject({ status: 'fail', reason: expect.stringContaining('a list in choices[0].message.content') });
  expect(resultOf('plain')).toMatchObject({ status: 'pass' });
});

test.each([
  [true, 'pass'],
  [false, 'fail'],
])('a member whose plain replies have parts counts only against a spec that gets plain replies (stream: %s)', async (isStream, status) => {
  const spec = `- { name: s, as: ops, forceStream: true, chat: { model: rotation/turns, prompt: hi, stream: ${isStream} }, expect: { content: ok } }`;
  const members = respondWith(({ model }) => (model.startsWith('west/') ? completion(parts('ok')) : undefined));
  const { results, received } = await runSpecs(
    spec,
    (request) => (String(request.body).includes('"stream":true') ? stream([{ content: 'ok' }]) : members(request)),
    ONE_NODE,
  );
  expect(received.map(({ body }) => String(body))).toContainEqual(expect.stringMatching(/(?=.*"west\/small")(?=.*"content":"hi)/));
  expect(results).toMatchObject([{ status }]);
});
