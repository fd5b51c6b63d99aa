import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { completion, type Respond, runSpecs, stream } from './scripted-cluster.js';

const PARAMETERS = { type: 'object', properties: { queue: { type: 'string' } }, required: ['queue'] };
const TOOLS = ['triage', 'refund'].map((name) => ({ type: 'function', function: { name, parameters: PARAMETERS } }));
const NAMED = { type: 'function', function: { name: 'triage' } };

interface ModelReply {
  readonly text?: string;
  readonly call?: readonly [name: string, args: string];
  /** The reply uses all tokens that the chat allows. */
  readonly isCutOff?: true;
}

const AS_TEXT: ModelReply = { text: '<tool_call>triage</tool_call>' };
const VALID: ModelReply = { call: ['triage', '{"queue":"billing"}'] };
const BROKEN: ModelReply = { call: ['triage', '{"queue":"bil'] };

const chatSchema = z.looseObject({ stream: z.boolean().optional(), tools: z.unknown().optional(), max_tokens: z.number().optional() });

/** The rotation `r` prefers alpha to its spare beta, and no response tells them apart. */
const nodesWith =
  ({ text, call, isCutOff }: ModelReply, type: string): Respond =>
  ({ method, url, body }) => {
    const models = ['alpha', 'beta'].map((provider_id, index) => ({ name: 'm', provider_id, weight: 2 - index, rate_limit: null }));
    const providers = { alpha: { endpoint: null, type }, beta: { endpoint: null, type: 'kilo' } };
    if (method !== 'POST')
      return { json: url.startsWith('/api/rotations') ? { r: { model_name: 'r', models } } : { status: 'ok', providers } };
    const chat = chatSchema.parse(JSON.parse(String(body)));
    if (chat.tools === undefined) return completion({ content: 'ok' });
    const toolCalls = call && [{ index: 0, id: 'c1', type: 'function', function: { name: call[0], arguments: call[1] } }];
    const message = { content: text ?? null, tool_calls: toolCalls };
    if (chat.stream) return stream([{ content: text ?? null }, { tool_calls: toolCalls }]);
    return completion(message, isCutOff && { usage: { prompt_tokens: 9, completion_tokens: chat.max_tokens } });
  };

const specOf = (chat: object, keys: object = {}) => ({
  name: 'triage',
  as: 'ops',
  forceStream: true,
  chat: { model: 'alpha/m', prompt: 'I was charged twice.', tools: TOOLS, tool_choice: 'required', ...chat },
  ...keys,
});

async function run(specs: readonly object[], reply: ModelReply, { type = 'kilo', clusterKeys = '' } = {}) {
  const { document, exitCode } = await runSpecs(JSON.stringify(specs), nodesWith(reply, type), {
    allow: ['spends'],
    quick: true,
    clusterKeys,
  });
  const names = document.findings.map(({ id, culprits }) => `${id}: ${culprits.map(({ level }) => level)}`);
  return { exitCode, names, text: JSON.stringify(document.findings) };
}

const OF_PROVIDER = { exitCode: 1, names: ['spec-fails-on-component: alpha'] };
const PASSES = { exitCode: 0, names: [] };
const WARNS = { exitCode: 0, names: ['spec-unclear: triage'] };

describe.each([false, true])('with stream: %s', (isStream) => {
  test.each<[string, object, ModelReply, object]>([
    ['a text in place of a required call fails', {}, AS_TEXT, OF_PROVIDER],
    ['a call of another function than the named one fails', { tool_choice: NAMED }, { call: ['refund', '{"queue":"a"}'] }, OF_PROVIDER],
    ['arguments that are no JSON fail', {}, BROKEN, OF_PROVIDER],
    ['arguments that miss the schema warn', {}, { call: ['triage', '{}'] }, WARNS],
    ['the named call passes', { tool_choice: NAMED }, VALID, PASSES],
    ['auto may reply in words', { tool_choice: 'auto' }, AS_TEXT, PASSES],
  ])('%s', async (_name, chat, reply, outcome) => {
    expect(await run([specOf({ ...chat, stream: isStream })], reply)).toMatchObject(outcome);
  });
});

test('a spec with its own toolCall decides for itself', async () => {
  expect(await run([specOf({}, { expect: { toolCall: false } })], AS_TEXT)).toMatchObject(PASSES);
});

test("a call that the run's own limit cuts off only warns, and the application's limit blames no provider", async () => {
  const cutOff: ModelReply = { ...BROKEN, isCutOff: true };
  const clusterKeys = 'limits: { maxAnswerTokens: 20 }';
  expect(await run([specOf({})], cutOff, { clusterKeys })).toMatchObject({ ...WARNS, text: expect.stringContaining('maxAnswerTokens') });
  expect(await run([specOf({})], BROKEN, { clusterKeys })).toMatchObject(OF_PROVIDER);
  expect(await run([specOf({ max_tokens: 20 })], cutOff, { clusterKeys })).toMatchObject({
    names: ['spec-fails: triage'],
    text: expect.stringContaining('with a cut-off reply'),
  });
});

test('a reply that is too long for the record is judged whole', async () => {
  const long = JSON.stringify({ queue: 'billing '.repeat(40_000) });
  const inStream = [specOf({ stream: true })];
  expect(await run(inStream, { text: 'Well.', call: ['triage', long] })).toMatchObject({ exitCode: 0 });
  expect(await run(inStream, { text: 'Well.', call: ['triage', long.slice(0, -2)] })).toMatchObject(OF_PROVIDER);
});

const TWO_SPECS = [
  specOf({ model: 'rotation/r', tool_choice: NAMED, parallel_tool_calls: false }),
  specOf({ prompt: 'Where is it?', tool_choice: NAMED }, { name: 'lookup', expect: { toolCall: 'triage' } }),
];

test('one finding names the provider for all specs, and not its spare or a dropped field', async () => {
  const { names, text } = await run(TWO_SPECS, AS_TEXT);
  expect(names.filter((name) => name.startsWith('spec-fails'))).toEqual(OF_PROVIDER.names);
  expect(text).toContain('2 specs fail: no valid tool call from provider alpha');
  expect(text).toContain('tool parser');
});

test.each(['ollama', 'google', 'kiro', 'codex'])('the type %s never sees a named function, so its provider is no suspect', async (type) => {
  const { names, text } = await run(TWO_SPECS, AS_TEXT, { type });
  expect(names.filter((name) => name.startsWith('spec-fails'))).toEqual([
    expect.stringMatching(/^spec-fails: (triage,lookup|lookup,triage)$/),
  ]);
  expect(text).toContain(`for the provider type ${type}`);
});

test('nodes pass "required" on to codex, and no provider type excuses broken arguments', async () => {
  expect(await run([specOf({ model: 'rotation/r' })], AS_TEXT, { type: 'codex' })).toMatchObject(OF_PROVIDER);
  expect(await run([specOf({ model: 'rotation/r' })], BROKEN, { type: 'kiro' })).toMatchObject(OF_PROVIDER);
});
