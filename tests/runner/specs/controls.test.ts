import { randomUUID } from 'node:crypto';
import { memoize } from 'es-toolkit';
import { expect, test } from 'vitest';
import { renderTerminal } from '../../../packages/aisbf-check/src/report/terminal.js';
import { completion, type Received, type Reply, runSpecs, stream } from './scripted-cluster.js';

const allow = ['spends'] as const;
const MEMBERS = ['alpha', 'beta', 'gamma'];
const PROVIDERS = Object.fromEntries(MEMBERS.map((id) => [id, { endpoint: null, type: 'openai' }]));
const ROTATIONS = { r: { model_name: 'r', models: MEMBERS.map((id) => ({ name: 'm', provider_id: id, weight: 1, rate_limit: null })) } };

const modelOf = ({ body }: Received): string => JSON.parse(body.toString()).model;

/** Nodes with the rotation `r`, whose chats get these replies. */
const nodes =
  (answer: (model: string, request: Received) => Reply) =>
  (request: Received): Reply => {
    if (request.method === 'POST') return answer(modelOf(request), request);
    return request.url.startsWith('/api/rotations') ? { json: ROTATIONS } : { json: { status: 'ok', providers: PROVIDERS } };
  };

const wrongFrom = (pattern: RegExp) => nodes((model) => completion({ content: pattern.test(model) ? 'no idea' : 'heron' }));

const chat = (name: string, model: string, { prompt = 'which bird?', expects = 'content: heron', more = '' } = {}) =>
  `- { name: "${name}", as: ops, chat: { model: "${model}", prompt: "${prompt}" }, expect: { ${expects} }${more} }\n`;

const EACH = chat('{{m}}', '{{m}}', { more: ', each: { m: [alpha/m, beta/m, "rotation:r"] }' });

test.each([
  ['one each', EACH],
  ['equal requests', ['alpha/m', 'beta/m', 'rotation:r'].map((model) => chat(model, model)).join('')],
])('the specs of %s give one finding about the provider with the wrong answers', async (_, specs) => {
  const { document } = await runSpecs(specs, wrongFrom(/beta|rotation/), { allow });
  expect(document.findings).toMatchObject([{ title: '2 specs fail with provider beta', specs: ['beta/m', 'rotation:r'] }]);
  expect(document.findings[0]?.evidence.facts).toContain(
    'the members take turns: the chat fails with beta/m, and passes with alpha/m, gamma/m',
  );
});

test('a direct spec that passes is the control of an equal one that fails', async () => {
  const { document } = await runSpecs(chat('a', 'alpha/m') + chat('b', 'beta/m'), wrongFrom(/beta/), { allow });
  expect(document.findings[0]?.evidence.facts).toContain('answered by beta; the same request passes with alpha');
});

const ROTATION_STEP = '{ chat: { model: "rotation:r", prompt: "which bird?" }, expect: { content: heron } }';
const AFTER_OTHER_MODEL = `- { name: a, as: ops, steps: [{ chat: { model: alpha/m, prompt: hello } }, ${ROTATION_STEP}] }\n`;

test('a passed spec of a rotation whose member is wrong fails with the same provider as a direct spec', async () => {
  const { document } = await runSpecs(chat('a', 'rotation:r') + chat('b', 'beta/m'), wrongFrom(/beta/), { allow });
  expect(document.findings).toMatchObject([{ title: '2 specs fail with provider beta' }]);
});

test.each([
  ['another prompt', chat('a', 'alpha/m', { prompt: 'hello' })],
  ['another expectation', chat('a', 'alpha/m', { expects: 'finishReason: stop' })],
  // With a chat to another model, the run cannot send this spec to each member.
  ['a route that may reach the same provider', AFTER_OTHER_MODEL],
])('a spec with %s is no control, so the provider is named and not blamed', async (_, other) => {
  const { document } = await runSpecs(other + chat('b', 'beta/m'), wrongFrom(/beta/), { allow });
  expect(document.findings).toMatchObject([{ id: 'spec-fails', layer: null }]);
  expect(document.findings[0]?.evidence.facts.join()).toContain('answered by beta');
});

test.each([
  [
    'adds no chat if each node has called each member',
    { disambiguate: true },
    '',
    MEMBERS.flatMap((id) => Array(3).fill(`${id}/m`)),
    ['beta'],
  ],
  ['keeps to servedBy', { disambiguate: true }, ', servedBy: [alpha, beta]', ['alpha/m', 'beta/m'], ['beta']],
  ['is off by default', {}, ', servedBy: [alpha, beta]', [], ['a']],
])('--disambiguate %s', async (_, options, servedBy, models, suspects) => {
  const spec = chat('a', 'rotation:r', { expects: `content: heron${servedBy}` });
  const { findings, received } = await runSpecs(spec, wrongFrom(/beta|rotation/), { allow, ...options });
  const sent = received.filter(({ body }) => body.includes('which bird?')).map(modelOf);
  expect(sent.filter((model) => model !== 'rotation/r').toSorted()).toEqual(models);
  expect(findings).toMatchObject([{ suspects }]);
});

test('--disambiguate keeps to the budget', async () => {
  const options = { allow, disambiguate: true, clusterKeys: 'budget: { completions: 13 }' };
  const { received, exitCode } = await runSpecs(
    chat('a', 'rotation:r', { expects: 'content: heron, servedBy: [alpha, beta]' }),
    wrongFrom(/beta|rotation/),
    options,
  );
  expect(received.filter(({ method }) => method === 'POST')).toHaveLength(13);
  expect(exitCode).toBe(1);
});

const TWO_QUESTIONS = `- name: a
  as: ops
  steps:
    - { chat: { model: beta/m, prompt: France }, expect: { content: Paris } }
    - { chat: { model: beta/m, prompt: Spain }, expect: { content: Madrid } }`;

test.each([
  ['a repeated id', () => 'chatcmpl-4f9a07c2d1', 'Spec "a" fails with a cached response'],
  ['a new id', () => `chatcmpl-${randomUUID()}`, 'Spec "a" fails'],
  ['an id that is always the same', () => 'chatcmpl-0', 'Spec "a" fails'],
])('a repeated answer with %s', async (_, id, title) => {
  const { findings } = await runSpecs(
    TWO_QUESTIONS,
    nodes(() => completion({ content: 'Paris' }, { id: id() })),
    { allow },
  );
  expect(findings).toMatchObject([{ title }]);
});

const capitals = (id: () => string) =>
  nodes((model, { body }) => {
    const content = body.includes('Spain') ? 'Madrid' : 'Paris';
    return body.includes('"stream":true') ? stream([{ content }]) : completion({ content }, { id: id(), model });
  });

/** The key of this cache is the URL alone. */
function cached(respond: (request: Received) => Reply) {
  return memoize(respond, { getCacheKey: ({ url }) => url });
}

test.each([
  ['a generated id', () => `chatcmpl-${randomUUID()}`, 'model: beta/m'],
  ['a plain response to a streamed chat', () => `chatcmpl-${randomUUID()}`, 'model: beta/m, stream: true'],
  ['an id from the clock that reaches a chat with another provider', () => 'ollama-m-1798396175', 'model: alpha/m'],
])('a cache at the balancer alone is shown by %s', async (_, id, second) => {
  const spec = TWO_QUESTIONS.replace('model: beta/m, prompt: Spain', `${second}, prompt: Spain`);
  const { findings, document } = await runSpecs(spec, capitals(id), { allow, balancer: cached(capitals(id)) });
  expect(findings).toMatchObject([{ title: `Spec "a" fails with the balancer's cache`, suspects: ['balancer'] }]);
  expect(document.findings[0]?.evidence.facts.join()).toContain('seen only through the balancer');
});

test('a balancer that passes on the cached responses of the nodes is not blamed', async () => {
  const respond = cached(capitals(randomUUID));
  const { findings } = await runSpecs(TWO_QUESTIONS, respond, { allow, balancer: respond });
  expect(findings).toMatchObject([{ title: 'Spec "a" fails with a cached response', suspects: ['*'] }]);
});

test('a missing tool call of an Ollama provider is explained by its type', async () => {
  const tools = 'tools: [{ type: function, function: { name: f } }]';
  const spec = `- { name: a, as: ops, chat: { model: "rotation:r", prompt: hi, ${tools} }, expect: { toolCall: { name: f } } }`;
  const { document } = await runSpecs(
    spec,
    nodes(() => completion({ content: 'no' }, { id: 'ollama-m-1', model: 'gamma/m' })),
    { allow },
  );
  expect(document.findings).toMatchObject([{ firstCheck: expect.stringMatching(/drop tools for the provider type ollama. Give gamma/) }]);
});

test('the report of failed specs with a long prompt fits a screen, and shows the answer once', async () => {
  const specs = EACH.replace('which bird?', 'many words '.repeat(2000)).replace('as: ops', 'as: ops, passes: 2 of 3');
  const { view, document } = await runSpecs(specs, wrongFrom(/beta|rotation/), { allow });
  const text = renderTerminal(view, document, { color: false });
  expect(text.split('no idea')).toHaveLength(2);
  expect(text.split('\n').length).toBeLessThan(40);
  expect(text.length).toBeLessThan(4000);
  expect(document.coverage.notCovered.map(({ area }) => area)).not.toContain('chat contents');
});
