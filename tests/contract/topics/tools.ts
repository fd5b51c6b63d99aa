import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Subject, servedBy } from '../support/subject.js';

const tools = [{ type: 'function', function: { name: 'get_order', parameters: { type: 'object' } } }];
const everyField = { tools, tool_choice: 'required', max_tokens: 9, response_format: { type: 'json_object' }, top_p: 0.5, seed: 1 };
const getOrder = { function: { name: 'get_order', arguments: '{"id":4711}' } };

/** Tests which fields of a chat reach a provider, and how its tool calls are returned (docs/internals/aisbf 1.6). */
export function toolsContract(subject: () => Subject): void {
  const lastFields = async (provider: string) => (await subject().lab.upstreams.requests(provider)).at(-1)?.fields.toSorted();

  describe('tools and other fields of a chat', () => {
    beforeAll(() => subject().lab.upstreams.script([{ toolCall: { name: 'get_order', arguments: { id: 4711 } } }]));
    afterAll(() => subject().lab.upstreams.script([]));

    it.each(['beta/chat-model', 'rotation/coding-quick', 'autoselect/coding-default'])(
      '%s passes on tools and tool_choice, drops response_format, and returns the tool call',
      async (model) => {
        expect(await subject().chat({ model, more: everyField })).toMatchObject({
          status: 200,
          json: { choices: [{ finish_reason: 'tool_calls', message: { content: null, tool_calls: [getOrder] } }] },
        });
        expect(await lastFields('beta')).toEqual(['max_tokens', 'messages', 'model', 'stream', 'temperature', 'tool_choice', 'tools']);
      },
    );

    it('a stream of a kilo provider has the tool call', async () => {
      const { text } = await subject().chat({ model: 'beta/chat-model', more: { tools, stream: true } });
      expect(text).toMatch(/"name": "get_order".*"arguments": "\{\\"id\\":4711\}".*"finish_reason": "tool_calls"/s);
    });

    it('an ollama provider gets no tools, and responds with text', async () => {
      expect(servedBy(await subject().chat({ model: 'alpha/chat-model', more: everyField }))).toBe('alpha');
      expect(await lastFields('alpha')).toEqual(['model', 'options', 'prompt', 'stream']);
    });
  });
}
