import OpenAI from 'openai';
import { expect, test } from 'vitest';
import { readStream } from './event-stream.js';
import { whyNotAssembled } from './stream-assembly.js';

const chunk = (delta: object, choice: object = {}): string =>
  `data: ${JSON.stringify({ id: 'c', choices: [{ index: 0, delta, ...choice }] })}\n\n`;
const TEXT = chunk({ role: 'assistant', content: 'hi' });
const FINISH = chunk({}, { finish_reason: 'stop' });
const DONE = 'data: [DONE]\n\n';
const WHOLE = TEXT + FINISH + DONE;
const withCall = (fields: object): string =>
  TEXT + chunk({ tool_calls: [{ index: 0, id: 'a', type: 'function', function: { name: 'f', arguments: '{}' }, ...fields }] }) + FINISH;

async function isAssembledBySdk(body: string): Promise<boolean> {
  const client = new OpenAI({ apiKey: 'none', logLevel: 'off', fetch: () => Promise.resolve(new Response(body)) });
  const stream = client.chat.completions.stream({ model: 'm', messages: [] });
  const message = await stream.finalMessage().catch(() => undefined);
  const call = message?.tool_calls?.[0];
  const hasCall = call?.type === 'function' && call.function.arguments === '{}';
  return message?.content === 'hi' && hasCall === body.includes('tool_calls');
}

test.each([
  ['LF', WHOLE],
  ['CRLF', WHOLE.replaceAll('\n', '\r\n')],
  ['CR', (TEXT + FINISH).replaceAll('\n', '\r')],
  ['a BOM', `\uFEFF${WHOLE}`],
  ['comments', `: ping\n\n${WHOLE}`],
  ['data on two lines', WHOLE.replace('"choices"', '\ndata: "choices"')],
  ['a chunk without choices', `data: {"choices":[]}\n\n${WHOLE}`],
  ['a tool call', withCall({})],
])('a stream with %s is read as the openai package reads it', async (_, body) => {
  expect(await isAssembledBySdk(body)).toBe(true);
  expect(whyNotAssembled(body)).toBeUndefined();
  expect(readStream(body)).toMatchObject({ text: 'hi', finished: true });
});

test.each([
  ['no role', chunk({ content: 'hi' }) + FINISH, 'role'],
  ['no finish reason', TEXT + DONE, 'finish_reason'],
  ['no empty lines', `${WHOLE.replaceAll('\n\n', '\n')}\n`, 'JSON'],
  ['an empty event', `data:\n\n${WHOLE}`, 'JSON'],
  ['no index of the choice', WHOLE.replaceAll('"index":0,', ''), 'choices.0.index'],
  ['text after its end', chunk({ role: 'assistant' }) + FINISH + DONE + TEXT, '[DONE]'],
  ['no index of a tool call', withCall({ index: undefined }), 'tool_calls.0.index'],
  ['no type of a tool call', withCall({ type: undefined }), 'type'],
  ['arguments that are no text', withCall({ function: { name: 'f', arguments: {} } }), 'arguments'],
])('a stream with %s is rejected, because the openai package cannot assemble it', async (_, body, reason) => {
  expect(await isAssembledBySdk(body)).toBe(false);
  expect(whyNotAssembled(body)).toContain(reason);
});

test('an unterminated last event does not count, because the standard and version 6 of the openai package drop it', () => {
  expect(whyNotAssembled(TEXT + FINISH.trimEnd())).toContain('finish_reason');
});
