import OpenAI, { type ClientOptions } from 'openai';
import { expect } from 'vitest';
import type { ScriptRule } from '../../packages/fake-aisbf/src/index.js';

/** The provider `beta` speaks OpenAI's protocol in a lab and in a single fake node, so it receives tools. */
const MODEL = 'beta/chat-model';

/** What the providers must return for {@link expectOpenAiWorks}. */
export const ORDER_SCRIPT: readonly ScriptRule[] = [
  { when: { contains: 'order 4711' }, toolCall: { name: 'get_order', arguments: { id: 4711 } } },
  { text: 'It has shipped.' },
];

/** Retries would hide failures and wait between attempts. */
export const openAi = (options: ClientOptions): OpenAI => new OpenAI({ ...options, maxRetries: 0 });

/** Sends one chat, and returns the text of the response. */
export async function chatText(options: ClientOptions, model = MODEL): Promise<string | null | undefined> {
  const { choices } = await openAi(options).chat.completions.create({ model, messages: [{ role: 'user', content: 'Hello' }] });
  return choices[0]?.message.content;
}

/** Asserts that the official client can chat, stream and call a tool. */
export async function expectOpenAiWorks(options: ClientOptions): Promise<void> {
  const { completions } = openAi(options).chat;
  expect(await chatText(options)).toBe('It has shipped.');

  const pieces: string[] = [];
  const stream = await completions.create({ model: MODEL, stream: true, messages: [{ role: 'user', content: 'Stream it' }] });
  for await (const { choices } of stream) pieces.push(choices[0]?.delta.content ?? '');
  expect(pieces.length).toBeGreaterThan(1);
  expect(pieces.join('')).toBe('It has shipped.');

  const { choices } = await completions.create({
    model: MODEL,
    messages: [{ role: 'user', content: 'Where is order 4711?' }],
    tools: [{ type: 'function', function: { name: 'get_order', parameters: { type: 'object' } } }],
  });
  expect(choices[0]?.message.tool_calls).toMatchObject([{ type: 'function', function: { name: 'get_order', arguments: '{"id":4711}' } }]);
}
