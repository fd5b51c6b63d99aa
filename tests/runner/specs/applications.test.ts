import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { memoize } from 'es-toolkit';
import { expect, test } from 'vitest';
import { completion, type Reply, runSpecs, stream } from './scripted-cluster.js';

const SPECS = readFileSync(new URL('../../../examples/specs/applications.yaml', import.meta.url), 'utf8').replace(
  'autoselect/chat-default',
  'beta/m',
);

interface Chat {
  readonly messages: readonly { readonly role: string; readonly content: string }[];
  readonly tools?: unknown;
  readonly stream?: boolean;
}

type Model = (chat: Chat) => Reply;

const promptOf = ({ messages }: Chat): string => messages.map(({ content }) => content).join('\n');

const CALL = { index: 0, id: 'call-1', type: 'function', function: { name: 'get_order', arguments: '{"id":52}' } };

/** It copies text and calls a tool, and knows neither a code word nor a capital. */
const smallModel: Model = (chat) => {
  const prompt = promptOf(chat);
  const message = chat.tools === undefined ? { content: /<(.+?)>/.exec(prompt)?.[1] ?? 'no idea' } : { tool_calls: [CALL] };
  const usage = { prompt_tokens: prompt.split(/\s+/).length, completion_tokens: 2 };
  return chat.stream ? stream([message]) : completion(message, { id: randomUUID(), usage });
};

const withMessages =
  (change: (messages: Chat['messages']) => Chat['messages']): Model =>
  (chat) =>
    smallModel({ ...chat, messages: change(chat.messages) });

const withStream =
  (change: (text: string) => string): Model =>
  (chat) => {
    const reply = smallModel(chat);
    return reply.text === undefined ? reply : { ...reply, text: change(reply.text) };
  };

const NON_ASCII = 'non-ASCII text survives a stream';

test.each<[string, Model, string[]]>([
  ['nothing is wrong', smallModel, []],
  ['system messages are dropped', withMessages((all) => all.filter(({ role }) => role !== 'system')), ['the system message arrives']],
  [
    'earlier turns are dropped',
    withMessages((all) => all.filter((message) => message.role === 'system' || message === all.at(-1))),
    ['an earlier turn arrives'],
  ],
  [
    'the context holds 4,096 tokens',
    withMessages((all) => all.map(({ role, content }) => ({ role, content: content.split(' ').slice(-4096).join(' ') }))),
    ['the start of a long prompt arrives'],
  ],
  ['a stream is cut inside a character', withStream((text) => text.replace('本', '\ufffd\ufffd')), [NON_ASCII]],
  ['a stream is decoded as Latin-1', withStream((text) => Buffer.from(text).toString('latin1')), [NON_ASCII]],
  ['tools are dropped', (chat) => smallModel({ ...chat, tools: undefined }), ['a tool call works', 'a streamed tool call works']],
  [
    'streamed calls lose their arguments',
    withStream((text) => text.replace(JSON.stringify(CALL.function.arguments), '""')),
    ['a streamed tool call works'],
  ],
  [
    'a cache takes similar questions for equal',
    memoize(smallModel, { getCacheKey: (chat) => /^Quiz [^:]+/.exec(promptOf(chat))?.[0] ?? chat }),
    ['similar questions get their own answers'],
  ],
])('exactly the right ready-made specs fail if %s', async (_, model, failing) => {
  const { view, exitCode } = await runSpecs(
    SPECS,
    ({ method, body }) =>
      method === 'POST'
        ? model(JSON.parse(body.toString()))
        : { json: { status: 'ok', providers: { beta: { endpoint: null, type: 'openai' } } } },
    { allow: ['spends'], nodeIds: ['n1'] },
  );
  expect(view.cases).toHaveLength(7);
  const notPassed = view.cases.filter(({ result }) => result.status !== 'pass').map(({ test, result }) => `${result.status} ${test.part}`);
  expect(notPassed).toEqual(failing.map((name) => `fail beta/m: ${name}`));
  expect(exitCode).toBe(failing.length === 0 ? 0 : 1);
});
