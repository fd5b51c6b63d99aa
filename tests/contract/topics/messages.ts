import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { Subject } from '../support/subject.js';
import { exchange, SDK_TYPES, userMessage } from '../support/typed-routes.js';

const call = { id: 'call_1', type: 'function', function: { name: 'get_order', arguments: '{}' } };
const result = { role: 'tool', tool_call_id: 'call_1', name: 'get_order', content: 'shipped' };
const MODELS = [...SDK_TYPES.map((type) => `typed-${type}/m`), 'rotation/typed', 'autoselect/choosing'];

/** Tests which messages, and which of their fields, reach a provider (docs/internals/aisbf 1.6). */
export function messagesContract(subject: () => Subject): void {
  const sentMessages = async (model: string, messages: readonly object[], stream = false) =>
    (await exchange(subject(), model, { messages, stream })).received.map((body) => body['messages']);

  describe('messages', () => {
    it.each(MODELS)('%s passes on a tool turn without its null and unknown fields', async (model) => {
      const question = userMessage();
      const turn = [
        { ...question, id: 'm1' },
        { role: 'assistant', content: null, refusal: null, name: null, reasoning_content: 'I need the order.', tool_calls: [call] },
        result,
      ];
      for (const stream of [false, true])
        expect(await sentMessages(model, turn, stream)).toEqual([[question, { role: 'assistant', tool_calls: [call] }, result]]);
    });

    it.each(SDK_TYPES)("%s gets no tool's result without tool_call_id", async (type) => {
      const question = userMessage();
      const results = [undefined, null].map((tool_call_id) => ({ ...result, tool_call_id }));
      expect(await sentMessages(`typed-${type}/m`, [question, ...results])).toEqual([[question]]);
    });

    it('only coderai drops a result with an empty tool_call_id, and keeps that field in other messages', async () => {
      const question = userMessage();
      const [withId, withEmptyId] = [
        { ...question, tool_call_id: 'call_1' },
        { ...result, tool_call_id: '' },
      ];
      expect(await sentMessages('typed-coderai/m', [withId, withEmptyId])).toEqual([[withId]]);
      expect(await sentMessages('typed-kilo/short', [withId, withEmptyId])).toEqual([[question, withEmptyId]]);
    });

    it.each(SDK_TYPES)('%s gets empty contents, images and cache_control in parts unchanged', async (type) => {
      const text = { type: 'text', text: randomUUID(), cache_control: { type: 'ephemeral' } };
      const image = { type: 'image_url', image_url: { url: 'data:image/png;base64,AAAA', detail: null } };
      const messages = [
        { role: 'user', content: [text, image] },
        { role: 'assistant', content: '', tool_calls: [] },
      ];
      expect(await sentMessages(`typed-${type}/m`, messages)).toEqual([messages]);
    });

    it('a temperature of null reaches kilo and ollama, but not coderai', async () => {
      const sentBody = async (type: string) => (await exchange(subject(), `typed-${type}/m`, { temperature: null })).received[0];
      expect(await sentBody('kilo')).toMatchObject({ temperature: null });
      expect(await sentBody('ollama')).toMatchObject({ options: { temperature: null } });
      expect(Object.keys((await sentBody('coderai')) ?? {}).toSorted()).toEqual(['messages', 'model', 'stream']);
    });
  });
}
