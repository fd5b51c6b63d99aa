import { attempt } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { Dialect } from './behaviour.js';
import { createProviderFetchHandler } from './handlers.js';
import { ProviderState } from './provider-state.js';
import { parseScript, type ScriptRule } from './script.js';

function post(
  script: readonly ScriptRule[],
  path: string,
  body: object,
  provider = 'alpha',
  dialect: Dialect = 'plain',
): Promise<Response> {
  const state = new ProviderState(provider);
  state.dialect = dialect;
  state.script = script;
  return createProviderFetchHandler(state)(new Request(`http://provider.invalid${path}`, { method: 'POST', body: JSON.stringify(body) }));
}

const messageSchema = z.object({
  content: z.string().nullish(),
  tool_calls: z
    .array(z.object({ id: z.string().optional(), function: z.object({ name: z.string().optional(), arguments: z.string() }) }))
    .default([]),
});
const choiceSchema = z.object({ finish_reason: z.string().nullable(), message: messageSchema.optional(), delta: messageSchema.optional() });

/** Joins the chunks of a stream as a client does. A plain response is read as its only chunk. */
function readAnswer(body: string) {
  const chunks = body.match(/\{.*\}/g) ?? [];
  const choices = chunks.flatMap((chunk) => z.object({ choices: z.array(choiceSchema) }).parse(JSON.parse(chunk)).choices);
  const messages = choices.flatMap(({ message, delta }) => message ?? delta ?? []);
  const calls = messages.flatMap(({ tool_calls }) => tool_calls.map((call) => call.function));
  return {
    finishReason: choices.at(-1)?.finish_reason,
    content: messages.map(({ content }) => content ?? '').join(''),
    tool: calls[0]?.name,
    ids: messages.flatMap(({ tool_calls }) => tool_calls.flatMap(({ id }) => id ?? [])),
    arguments: calls.map((call) => call.arguments).join(''),
  };
}

const asking = (content: string) => ({ model: 'm1', messages: [{ role: 'user', content }] });
const tools = ['refund', 'get_order'].map((name) => ({ type: 'function', function: { name, parameters: { type: 'object' } } }));

describe.each(['plain', 'streamed'])('a %s chat', (form) => {
  async function chat(script: readonly ScriptRule[], request: object, provider?: string, dialect?: Dialect) {
    const response = await post(script, '/v1/chat/completions', { ...request, stream: form === 'streamed' }, provider, dialect);
    return readAnswer(await response.text());
  }

  test('gets the text of the first rule whose conditions it meets', async () => {
    const script = [
      { when: { provider: 'beta', contains: 'order' }, text: 'Refused.' },
      { when: { model: 'm2' }, text: 'Other.' },
      { when: { contains: 'order' }, text: '\nIt ships.' },
    ];
    expect((await chat(script, asking('Where is my order? [a1]'))).content).toBe('\nIt ships.');
    expect((await chat(script, asking('Where is my order? [a1]'), 'beta')).content).toBe('Refused.');
    expect((await chat(script, asking('Hello'))).content).toBe('hello from alpha n=1 model=m1');
  });

  test('gets JSON as its text', async () => {
    expect((await chat([{ json: { ok: true } }], asking('Hello'))).content).toBe('{"ok":true}');
  });

  const getOrder = [{ toolCall: { name: 'get_order', arguments: { id: 'a b' } } }, { text: 'Sorry.' }];

  test('gets a call of a tool that it offers', async () => {
    expect(await chat(getOrder, { ...asking('Hello'), tools })).toMatchObject({
      finishReason: 'tool_calls',
      tool: 'get_order',
      arguments: '{"id":"a b"}',
    });
  });

  test.each([
    ['offers no tool', {}],
    ['forbids calls', { tools, tool_choice: 'none' }],
    ['ends with the result of a call', { tools, messages: [{ role: 'tool', tool_call_id: 'call_1', content: 'shipped' }] }],
  ])('gets no call if it %s', async (_name, fields) => {
    expect(await chat(getOrder, { ...asking('Hello'), ...fields })).toMatchObject({
      finishReason: 'stop',
      content: 'Sorry.',
    });
  });

  test.each([
    ['required', 'refund'],
    [{ type: 'function', function: { name: 'get_order' } }, 'get_order'],
  ])('with the tool_choice %j gets a call of %s without a script', async (tool_choice, name) => {
    expect((await chat([], { ...asking('Hello'), tools, tool_choice })).tool).toBe(name);
  });

  const parameters = { type: 'object', properties: { id: { type: 'integer', minimum: 7 } }, required: ['id'] };
  const forcing = (tool: object) => ({ ...asking('Hello'), tools: [{ function: { name: 'order', ...tool } }], tool_choice: 'required' });

  test.each([false, true])("that forces a call gets arguments that fit the tool's parameters (stream: %s)", async (stream) => {
    expect((await chat([], { ...forcing({ parameters }), stream })).arguments).toBe('{"id":7}');
    expect((await chat([], { ...forcing({}), stream })).arguments).toBe('{}');
  });

  test('that forces a call gets what a script says, unless the rule is for other chats', async () => {
    expect((await chat([{ toolCall: { name: 'order' } }], forcing({ parameters }))).arguments).toBe('{}');
    expect((await chat([{ text: 'No.' }], forcing({}))).content).toBe('No.');
    const script = [{ when: { forcesCall: false }, text: 'No.' }];
    expect((await chat(script, forcing({}))).tool).toBe('order');
    expect((await chat(script, asking('Hello'))).content).toBe('No.');
  });

  const afterResults = (...ids: string[]) => ({
    model: 'm1',
    tools,
    messages: [...asking('Hello').messages, ...ids.map((id) => ({ role: 'tool', tool_call_id: id, content: 'ok' }))],
  });

  test.each([
    ['a first turn', [], ['call_1', 'call_2']],
    ['a later turn', ['call_1', 'call_2'], ['call_3', 'call_4']],
    ['a turn whose early history was dropped', ['call_7'], ['call_8', 'call_9']],
    ['a turn whose calls the client renamed', ['a', 'b'], ['call_3', 'call_4']],
  ])('that is %s gets new ids', async (_name, earlier, ids) => {
    const script = [{ toolCalls: [{ name: 'refund' }, { name: 'get_order' }], times: 1 }];
    expect((await chat(script, afterResults(...earlier))).ids).toEqual(ids);
  });

  test('gets a new id for a forced call, and in the dialect tool-calls', async () => {
    expect((await chat([], { ...afterResults('call_1'), tool_choice: 'required' })).ids).toEqual(['call_2']);
    expect(await chat([], afterResults('call_1'), 'alpha', 'tool-calls')).toMatchObject({ content: '', tool: 'say', ids: ['call_2'] });
  });

  test('gets the turns of a loop from rules with times, and a text beside a call', async () => {
    const script = parseScript(
      [{ times: 1, text: 'Let me look.', toolCall: { name: 'get_order' } }, { times: 1, toolCall: { name: 'refund' } }, { text: 'Done.' }],
      [],
    );
    expect(await chat(script, afterResults())).toMatchObject({ content: 'Let me look.', tool: 'get_order', finishReason: 'tool_calls' });
    expect(await chat(script, afterResults('call_1'))).toMatchObject({ content: '', tool: 'refund' });
    expect(await chat(script, afterResults('call_1', 'call_2'))).toMatchObject({ content: 'Done.', tool: undefined });
  });

  test('is told of a rule that was skipped for its tool, and of no other', async () => {
    const script = [{ text: 'Let me look.', toolCall: { name: 'get_ordr' } }];
    const greeting = 'hello from alpha n=1 model=m1';
    expect((await chat(script, afterResults())).content).toBe(
      `${greeting} (a rule was skipped, because the request does not offer the tool get_ordr)`,
    );
    expect((await chat(script, afterResults('call_1'))).content).toBe(greeting);
    expect((await chat(script, { ...afterResults(), tool_choice: 'none' })).content).toBe(greeting);
  });
});

test.each([
  ['/chat/completions', 'messages', [{ role: 'user' }], [{ role: 'assistant' }, { role: 'tool' }]],
  ['/responses', 'input', [{ role: 'user' }], [{ role: 'assistant' }, { type: 'function_call' }, { type: 'function_call_output' }]],
  ['/v1beta/models/m1:generateContent', 'contents', [{ role: 'user', parts: [] }], [{ role: 'model', parts: [] }]],
])('a rule with turn fits only that turn at %s', async (path, key, first, added) => {
  const replyTo = async (messages: object[]) => (await post([{ when: { turn: 2 }, text: 'Second.' }], path, { [key]: messages })).text();
  expect(await replyTo(first)).not.toContain('Second.');
  expect(await replyTo([...first, ...added])).toContain('Second.');
  expect(await replyTo([...first, ...added, ...first, ...added])).not.toContain('Second.');
});

test.each([false, true])('the Responses API has a text before a call with a new id (stream: %s)', async (stream) => {
  const script = [{ times: 1, text: 'Let me look.', toolCall: { name: 'refund' } }];
  const input = [{ type: 'function_call_output', call_id: 'call_4', output: 'ok' }];
  const body = await (await post(script, '/responses', { input, tools: [{ name: 'refund' }], stream })).text();
  const last = JSON.parse(body.match(/\{.*\}/g)?.at(-1) ?? '');
  expect(stream ? last.response : last).toMatchObject({
    output: [{ content: [{ text: 'Let me look.' }] }, { type: 'function_call', call_id: 'call_5', name: 'refund' }],
  });
});

test("a script applies in Ollama's protocol, but not to an autoselect's selection prompt", async () => {
  const generate = async (prompt: string) => (await post([{ text: 'Scripted.' }], '/api/generate', { prompt })).json();
  expect(await generate('Hello')).toMatchObject({ response: 'Scripted.' });
  expect(await generate('<aisbf_autoselect_list><model_id>quick</model_id></aisbf_autoselect_list>')).toMatchObject({
    response: '<aisbf_model_autoselection>quick</aisbf_model_autoselection>',
  });
});

describe('embeddings', () => {
  const listSchema = z.object({ data: z.array(z.object({ embedding: z.array(z.number()).or(z.string()) })) });
  async function embed(script: readonly ScriptRule[], request: object) {
    const response = await post(script, '/v1/embeddings', { model: 'embed', ...request });
    return listSchema.parse(await response.json()).data.map(({ embedding }) => embedding);
  }

  test('have 768 values that depend on the input alone', async () => {
    const [first, second, third] = await embed([], { input: ['a', 'b', 'a'] });
    expect(first).toHaveLength(768);
    expect(second).not.toEqual(first);
    expect(third).toEqual(first);
  });

  test('are 32-bit floats in base64 on request', async () => {
    expect(await embed([{ embedding: [0.5, 1] }], { input: 'a', encoding_format: 'base64' })).toEqual(['AAAAPwAAgD8=']);
  });

  test('have the scripted values or size, else the requested dimensions', async () => {
    const script = [
      { when: { contains: 'a' }, embedding: [0.5, 1] },
      { when: { contains: 'b' }, embedding: { size: 3 } },
    ];
    const vectors = await embed(script, { input: ['a', 'b', 'c'], dimensions: 4 });
    expect(vectors[0]).toEqual([0.5, 1]);
    expect(vectors.map(({ length }) => length)).toEqual([2, 3, 4]);
  });
});

test.each([
  [[{ text: 'a', json: 1 }], 'script[0]: a rule needs exactly one of text, json, toolCall, toolCalls, embedding'],
  [[{ status: 400, json: 1 }], 'status, or status with text'],
  [[{ status: 400, text: 'a', embedding: [1] }], 'status, or status with text'],
  [[{ json: 1, toolCall: { name: 'a' } }], 'or tool calls with text'],
  [[{ times: 1 }], 'status, or status with text'],
  [[{ toolCall: [{ name: 'a' }] }], 'script[0].toolCall: a list of calls belongs under toolCalls'],
  [[{ when: { prompt: 'a' }, text: 'a' }], 'script[0].when: Unrecognized key: "prompt"'],
  [[{ when: { provider: 'omega' }, text: 'a' }], 'there is no provider omega. Please use one of alpha.'],
])('the script %j is rejected', (script, message) => {
  expect(() => parseScript(script, ['alpha'])).toThrow(message);
});

describe.each([
  ['a chat', '/v1/chat/completions', asking('Hello')],
  ['a streamed chat', '/v1/chat/completions', { ...asking('Hello'), stream: true }],
  ['a chat with Ollama', '/api/generate', { prompt: 'Hello' }],
  ['an embedding', '/v1/embeddings', { input: 'Hello' }],
])('a rule with a status fails %s', (_, path, body) => {
  test.each([
    [{ status: 400, text: 'max_tokens is "too" large' }, 'max_tokens is "too" large'],
    [{ status: 400 }, 'alpha answers 400'],
  ])('%j has the message %s', async (rule, message) => {
    const response = await post(parseScript([rule], ['alpha']), path, body);
    expect(response.status).toBe(400);
    expect(await response.json()).toMatchObject({ error: { message } });
  });
});

describe('a rule with times', () => {
  const statusOfChat = async (script: readonly ScriptRule[], provider: string) =>
    (await post(script, '/v1/chat/completions', asking('Hello'), provider)).status;

  test('decides that many requests of all providers together', async () => {
    const script = [{ status: 503, times: 2 }];
    expect([await statusOfChat(script, 'alpha'), await statusOfChat(script, 'beta'), await statusOfChat(script, 'alpha')]).toEqual([
      503, 503, 200,
    ]);
  });

  test('is not used up by a chat that it does not decide', async () => {
    const script = [{ toolCall: { name: 'refund' }, times: 1 }];
    const toolFor = async (more: object) =>
      readAnswer(await (await post(script, '/v1/chat/completions', { ...asking('Hi'), ...more })).text()).tool;
    expect([await toolFor({}), await toolFor({ tools }), await toolFor({ tools })]).toEqual([undefined, 'refund', undefined]);
  });

  test('counts a request for several embeddings once', async () => {
    const script = [{ status: 429, times: 1 }, { embedding: [1], times: 2 }, { embedding: [2] }];
    const embed = () => post(script, '/v1/embeddings', { model: 'm1', input: ['a', 'b'] });
    expect((await embed()).status).toBe(429);
    for (const value of [1, 1, 2])
      expect(await (await embed()).json()).toMatchObject({ data: [{ embedding: [value] }, { embedding: [value] }] });
  });
});

describe('the settings of a reply', () => {
  const lengthOnce = [{ text: 'It ships.' }, { finishReason: 'length', times: 1 }];
  const answerTo = async (script: readonly ScriptRule[], body: object) =>
    readAnswer(await (await post(script, '/chat/completions', body)).text());

  test("a rule without a reply shapes another rule's reply, and only a chat uses it up", async () => {
    const script = parseScript(lengthOnce, []);
    await post(script, '/embeddings', { input: 'a' });
    expect(await answerTo(script, asking('a'))).toMatchObject({ content: 'It ships.', finishReason: 'length' });
    expect(await answerTo(script, asking('a'))).toMatchObject({ content: 'It ships.', finishReason: 'stop' });
  });

  test("an autoselect's choice stays whole", async () => {
    const selection = asking('<aisbf_autoselect_list><model_id>chat</model_id></aisbf_autoselect_list>');
    expect(await answerTo([{ finishReason: 'length', breakAfterChunks: 1 }], selection)).toMatchObject({ finishReason: 'stop' });
  });

  test('an embedding reports the usage', async () => {
    const response = await post([{ usage: { promptTokens: 70 } }], '/embeddings', { input: 'a' });
    expect(await response.json()).toMatchObject({ usage: { prompt_tokens: 70, total_tokens: 70 } });
  });

  test.each([
    ['/api/generate', { done_reason: 'length' }],
    ['/responses', { status: 'incomplete', incomplete_details: { reason: 'max_output_tokens' } }],
    ['/v1beta/models/m1:generateContent', { candidates: [{ finishReason: 'MAX_TOKENS' }] }],
  ])('%s has the finish reason in its own terms', async (path, expected) => {
    expect(await (await post([{ finishReason: 'length' }], path, {})).json()).toMatchObject(expected);
  });

  test.each(['/chat/completions', '/api/generate', '/responses', '/v1beta/models/m1:streamGenerateContent'])(
    'a stream of %s that is shorter than the limit still breaks before its ending',
    async (path) => {
      const { body } = await post([{ text: 'It ships.', breakAfterChunks: 9 }], path, { stream: true });
      const pieces: Uint8Array[] = [];
      await expect(body?.pipeTo(new WritableStream({ write: (piece) => void pieces.push(piece) }))).rejects.toThrow('cut off');
      expect(String(Buffer.concat(pieces))).toContain('ships.');
      expect(String(Buffer.concat(pieces))).not.toMatch(/"stop"|STOP|"done":true|\.done|\.completed/);
    },
  );

  test.each([
    [{ txet: 'Hi' }, 'txet'],
    [{ status: 500, finishReason: 'length' }, 'a rule with status can have none of'],
    [{ embedding: [1], stallAfterChunks: 1 }, 'a rule with embedding can have none of'],
    [{ stallAfterChunks: 1, breakAfterChunks: 2 }, 'only one of'],
    [{ usage: { prompt_tokens: 1 } }, 'prompt_tokens'],
  ])('%j is refused in one line', (rule, words) => {
    const [error] = attempt(() => parseScript([rule], []));
    expect(String(error)).toContain(words);
    expect(error).not.toHaveProperty('cause');
  });
});
