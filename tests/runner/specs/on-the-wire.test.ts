import { execa } from 'execa';
import { expect, test } from 'vitest';
import { repeatCommand } from '../../../packages/aisbf-check/src/report/repeat.js';
import { caseFailure } from '../../../packages/aisbf-check/src/report/specs/spec-failures.js';
import { completion, type Received, runSpecs, stream } from './scripted-cluster.js';

const OPTIONS = { nodeIds: ['n1'], allow: ['spends'], seed: 'ci' } as const;
const SHELLS = ['bash', 'sh'];

const promptsOf = (received: readonly Received[]): readonly string[] =>
  received.filter(({ method }) => method === 'POST').map(({ body }) => JSON.parse(String(body)).messages[0].content);

test('two runs with one seed, and each paste of the printed command, send the prompt with other white space', async () => {
  const spec = `- { name: s, as: ops, chat: { model: alpha/m, prompt: "It's me." }, expect: { content: hello } }`;
  const run = () => runSpecs(spec, () => completion({ content: 'no' }), OPTIONS);
  const [first, { received, view }] = await Promise.all([run(), run()]);
  const [failure] = view.cases.map((judged) => caseFailure(judged, view));
  for (const shell of SHELLS) await execa(shell, ['-c', failure?.command ?? '']);
  const prompts = promptsOf([...first.received, ...received]);
  expect(new Set(prompts).size).toBe(4);
  expect(new Set(prompts.map((prompt) => prompt.trimEnd()))).toEqual(new Set(["It's me."]));
  expect(failure?.fields).toContainEqual(['sent', expect.stringContaining(`"It's me." and 32 spaces`)]);
});

test.each([
  ['stop', 'every expectation is met'],
  [null, 'expected a stream that the openai package can assemble, got one in which no chunk has a finish_reason'],
])('a stream has the exact prompt, and with the finish reason %s: %s', async (finishReason, reason) => {
  const { received, results } = await runSpecs(
    '- { name: s, as: ops, forceStream: true, chat: { model: alpha/m, prompt: hi, stream: true } }',
    ({ body }) => (body.includes('"stream"') ? stream([{ content: 'a' }], finishReason) : completion({ content: 'ok' })),
    OPTIONS,
  );
  expect(promptsOf(received).at(-1)).toBe('hi');
  expect(results).toMatchObject([{ reason }]);
});

test.each([
  ['form: { a: "{{v}}" }', (body: string) => new URLSearchParams(body).get('a')],
  ['json: { a: "{{v}}" }', (body: string) => JSON.parse(body).a],
  ['body: "{{v}}"', (body: string) => body],
])('the printed command for %s sends the same text and URL from each shell', async (body, read) => {
  const text = "it's $(echo a) `echo b` \\c %s\t\u202e1 #\n\n";
  const { received, view } = await runSpecs(
    `- name: s
  steps:
    - { request: GET /first, capture: { v: v } }
    - { request: "POST /a/b/c?filter[id]={1,2}", effect: read, ${body}, expect: { status: 418 } }`,
    () => ({ json: { v: text } }),
    OPTIONS,
  );
  for (const shell of SHELLS) await execa(shell, ['-c', view.cases.map((judged) => repeatCommand(judged, view)).join()]);
  const posts = received.slice(1).map((request) => [request.url, read(String(request.body))]);
  expect(posts).toEqual(Array(3).fill(['/a/b/c?filter[id]={1,2}', text]));
});
