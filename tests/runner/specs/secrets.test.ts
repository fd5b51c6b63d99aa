import { expect, test } from 'vitest';
import { completion, type Reply, type Respond, runSpecs, stream } from './scripted-cluster.js';

const KEY = 'sk-proj-Zq81MadeUpForThisTest55aaBBccDDee';
const CHAT = 'as: ops, forceStream: true, chat: { model: alpha/m, prompt: hi }';
const LISTING: Reply = { json: { api_key: KEY, endpoint: 'https://bob:hunter2pw@llm.test/v1' }, headers: { 'x-token': KEY } };
const inPieces = (text: string): readonly string[] => text.match(/.{1,4}/g) ?? [];
const toolCall = (args: string) => ({ tool_calls: [{ index: 0, type: 'function', function: { name: 'f', arguments: args } }] });

async function run(specFile: string, respond: Respond) {
  const result = await runSpecs(specFile, respond, { nodeIds: ['n1'], allow: ['spends'] });
  return { ...result, outputs: JSON.stringify([result.document, result.view.record, result.view.cases]) };
}

test.each([
  ['fail', 'request: GET /x', 'body: { not: { contains: sk- } }', LISTING],
  ['fail', 'request: GET /x', String.raw`json: { endpoint: { not: { matches: '//\w+:\w+@' } } }`, LISTING],
  ['fail', 'request: GET /x', 'json: { api_key: { contains: redacted } }', LISTING],
  ['fail', 'request: GET /x', 'headers: { x-token: { not: { matches: ^sk } } }', LISTING],
  ['fail', 'request: GET /x', 'body: { not: { contains: token-of } }', { json: { a: 'token-of-ops' } }],
  ['fail', 'request: GET /x', `body: { not: { contains: "\${OPS}" } }`, { json: { a: 'token-of-ops' } }],
  ['pass', 'request: GET /x', `json: { api_key: { matches: ^sk-, length: ${KEY.length} } }`, LISTING],
  ['pass', 'request: GET /x', 'schema: { required: [api_key], properties: { api_key: { pattern: ^sk- } } }', LISTING],
  ['fail', CHAT, 'content: { not: { contains: sk- } }', completion({ content: `It is ${KEY}` })],
  ['pass', CHAT, 'toolCall: { name: f, arguments: { issue_key: SHOP-4711 } }', completion(toolCall('{"issue_key":"SHOP-4711"}'))],
  ['fail', CHAT, 'content: hello', stream(inPieces(KEY).map((content) => ({ content })))],
  ['pass', CHAT, 'content: { matches: ^sk- }', stream(inPieces(KEY).map((content) => ({ content })))],
  ['fail', CHAT, 'toolCall: { name: f, arguments: { a: b } }', stream(inPieces(`{"a":"${KEY}"}`).map(toolCall))],
])('the real response gives %s for %s with %s, and no output has the secret', async (status, step, expectation, reply) => {
  const { results, outputs } = await run(`- { name: s, ${step}, expect: { ${expectation} } }`, () => reply);
  expect(results).toMatchObject([{ status }]);
  expect(outputs).not.toMatch(/Zq81|adeU|deUp|hunter2pw|token-of-ops/);
});

test.each(['Q83Z20', 'zqx', 'pässwört', 7391046528])(
  'the secret %s is in no output, although it was seen and sent before its capture',
  async (value) => {
    const { results, received, outputs } = await run(
      `- name: s
  steps:
    - { request: GET /first, capture: { early: v }, expect: { json: { text: { length: ${`is ${value}.`.length} } } } }
    - { request: "GET /early/{{early}}", capture: { pin: { json: v, secret: true } } }
    - { request: "GET /late/{{pin}}", expect: { json: { v: "{{pin}}", text: "is {{early}}." } } }`,
      ({ url }) => ({ json: { v: value, text: `is ${value}.`, url } }),
    );
    const encoded = encodeURIComponent(value);
    expect(received.map(({ url }) => url)).toEqual(['/first', `/early/${encoded}`, `/late/${encoded}`]);
    expect(results).toMatchObject([{ status: 'pass' }]);
    expect(outputs).not.toMatch(new RegExp(`${value}|${encoded}`));
  },
);

test('a capture reads the real response', async () => {
  const { received, exitCode } = await run(
    `- name: s
  steps:
    - { request: GET /first, capture: { id: "[?starts_with(issue_key, 'SHOP')].id | [0]", key: "[0].issue_key" } }
    - { request: "GET /{{id}}/{{key}}", expect: { json: { "[0].title": "{{key}}" } } }`,
    () => ({ json: [{ id: 'seven', issue_key: 'SHOP-4711', title: 'SHOP-4711' }] }),
  );
  expect(received[1]?.url).toBe('/seven/SHOP-4711');
  expect(exitCode).toBe(0);
});

test.each(['api_key', 'length(api_key)'])('sameOnAllNodes compares the real %s', async (expression) => {
  const spec = `- { name: s, request: GET /x, expect: { sameOnAllNodes: "${expression}" } }`;
  const { results, view } = await runSpecs(spec, ({ node }) => ({ json: { api_key: node === 'n3' ? `${KEY}x` : KEY } }));
  expect(results.map(({ status }) => status)).toEqual(['pass', 'pass', 'fail']);
  expect(JSON.stringify([results, view.record])).not.toContain(KEY);
});

test('the secrets in a prompt reach the node unchanged, and no output, also where the failure shows their lines', async () => {
  const lines = [
    'Why does curl -u ops:Zq81-password fail with this key?',
    '-----BEGIN PRIVATE KEY-----',
    `Zq81${'aB3+'.repeat(15)}`,
    'Zq81aQ==',
    '-----END PRIVATE KEY-----',
    ['xoxb', '1234567890', 'Zq81madeupmadeup'].join('-'),
  ];
  const prompt = lines.map((line) => `      ${line}`).join('\n');
  const spec = `- name: s\n  as: ops\n  chat:\n    model: alpha/m\n    prompt: |\n${prompt}\n  expect: { content: hello }`;
  const { results, received, outputs } = await run(spec, () => completion({ content: lines.join('\n') }));
  expect(results).toMatchObject([{ status: 'fail' }]);
  expect(JSON.parse(String(received.at(-1)?.body)).messages[0].content).toContain(lines.join('\n'));
  expect(outputs).not.toContain('Zq81');
});
