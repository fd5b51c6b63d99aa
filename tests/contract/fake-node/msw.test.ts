import { mockAisbf } from 'fake-aisbf/msw';
import { HttpResponse, http } from 'msw';
import { setupServer } from 'msw/node';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { chatText, expectOpenAiWorks, ORDER_SCRIPT } from '../../support/openai-client.js';
import { chatStatusWith, STATUS_BY_CONTENT_TYPE } from '../support/content-types.js';
import { scriptedRepliesContract } from '../topics/scripted-replies.js';

const node = await mockAisbf();
const server = setupServer(
  ...node.handlers,
  http.all('*', () => new HttpResponse('another handler', { status: 418 })),
);

beforeAll(() => server.listen({ onUnhandledFrame: 'error' }));
afterEach(async () => {
  server.resetHandlers();
  await node.reset();
});
afterAll(async () => {
  server.close();
  await node.stop();
});

test('the openai package chats, streams and calls a tool', async () => {
  node.script(ORDER_SCRIPT);
  await expectOpenAiWorks(node.clientOptions());
  expect(node.requests().map(({ provider }) => provider)).toEqual(['beta', 'beta', 'beta']);
});

test('the node checks tokens, and knows its user', async () => {
  await expect(chatText({ ...node.clientOptions(), apiKey: 'wrong' })).rejects.toMatchObject({ status: 403 });
  expect(await chatText(node.clientOptions('alice'), 'user-provider/personal')).toContain('hello from personal');
  expect(() => node.clientOptions('bob')).toThrow('the node has only alice');
});

test('a reset forgets behaviours, cached responses and requests', async () => {
  node.behave({ kind: 'status', status: 500 }, 'alpha');
  expect(await chatText(node.clientOptions(), 'rotation/chat')).toContain('hello from beta');
  await node.reset();
  expect(node.requests()).toEqual([]);
  expect(await chatText(node.clientOptions(), 'rotation/chat')).toContain('hello from alpha n=1');
});

test.each([
  ['https://gateway.test', 'https://gateway.test'],
  ['https://Gateway.test:443/api/v1/', 'https://gateway.test'],
  ['http://gateway.test:8080/ai(1)/api/u/alice', 'http://gateway.test:8080/ai(1)'],
])('the URL %s is served at %s', async (url, root) => {
  await using other = await mockAisbf({ url });
  server.use(...other.handlers);
  expect(other.url).toBe(root);
  expect(await chatText(other.clientOptions())).toContain('hello from beta');
  expect((await fetch(`${root}?page=1`)).status).toBe(200);
});

test.each(['http://aisbf.test.other.test/', 'http://aisbf.test:8080/', 'https://aisbf.test/'])('%s goes to other handlers', async (url) => {
  expect((await fetch(url)).status).toBe(418);
});

test('a URL without a scheme is refused', async () => {
  await expect(mockAisbf({ url: 'localhost:8080' })).rejects.toThrow('the option url is not an HTTP URL');
});

test('an unknown behaviour is an error', () => {
  // @ts-expect-error The kind is misspelt.
  expect(() => node.behave({ kind: 'hangs' })).toThrow('Did you mean hang?');
});

test.each(['rotation/chat', 'autoselect/auto', 'user-provider/personal', 'chat'])(
  'a rule on the route %s gets a warning',
  async (model) => {
    using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    node.script([{ when: { model }, text: 'Never.' }, { text: 'Scripted.' }]);
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(`the rule for the model ${model} can never match`));
    expect(await chatText(node.clientOptions(), 'rotation/chat')).toBe('Scripted.');
  },
);

test('a rule may name a model as the client does, or one that is named like a rotation', async () => {
  await using other = await mockAisbf({ models: ['beta/chat'] });
  using warn = vi.spyOn(process, 'emitWarning');
  server.use(...other.handlers);
  other.script([
    { when: { model: 'alpha/chat-model' }, text: 'First.' },
    { when: { model: 'chat' }, text: 'Second.' },
  ]);
  expect(warn).not.toHaveBeenCalled();
  expect(await chatText(other.clientOptions(), 'alpha/chat-model')).toBe('First.');
  expect(await chatText(other.clientOptions(), 'beta/chat')).toBe('Second.');
  expect(await chatText(other.clientOptions(), 'beta/chat-model')).toContain('hello from beta');
});

test('a rule with times fails one chat, and starts anew when it is set again', async () => {
  const script = [{ status: 500, times: 3 }, { text: 'At last.' }];
  for (const model of ['alpha/chat-model', 'beta/chat-model']) {
    node.script(script);
    await expect(chatText(node.clientOptions(), model)).rejects.toMatchObject({ status: 500 });
    expect(await chatText(node.clientOptions(), model)).toBe('At last.');
  }
});

test.each(STATUS_BY_CONTENT_TYPE)('a chat with the content type %s gets %i', async (type, status) => {
  expect(await chatStatusWith(type, node.clientOptions())).toBe(status);
});

scriptedRepliesContract(() => ({ clientOptions: node.clientOptions(), script: node.script }), {
  model: 'beta/chat-model',
  statusAfterBreak: 500,
});
