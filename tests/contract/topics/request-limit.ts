import { describe, expect, it } from 'vitest';
import { completion, type Subject } from '../support/subject.js';
import { exchange, userMessage } from '../support/typed-routes.js';

/** This has more than twice the tokens that the model `short` allows, so an estimate is on the same side of the limit. */
const LONG_TEXT = 'The bike has a warranty. '.repeat(400);

const call = { id: 'call_1', type: 'function', function: { name: 'get_order', arguments: LONG_TEXT } };
const image = { type: 'image_url', image_url: { url: `data:image/png;base64,${'A'.repeat(20_000)}` } };

const CASES = [
  ['a long text is split', { role: 'user', content: LONG_TEXT }, true],
  ['a long text in a part is split', { role: 'user', content: [{ type: 'text', text: LONG_TEXT }] }, true],
  ["a tool's long result is split", { role: 'tool', tool_call_id: 'call_1', content: LONG_TEXT }, true],
  ['a long Chinese text is split', { role: 'user', content: '这辆自行车的保修期是五年，请保留收据。'.repeat(100) }, true],
  ['a large image does not count', { role: 'user', content: [image] }, false],
  ['a long tool call does not count', { role: 'assistant', tool_calls: [call] }, false],
  ['a long unknown field does not count', { role: 'assistant', content: 'Yes.', reasoning_content: LONG_TEXT }, false],
] as const;

/** Tests what counts against a model's `max_request_tokens` (docs/internals/aisbf 1.6). */
export function requestLimitContract(subject: () => Subject): void {
  describe('max_request_tokens', () => {
    it.each(CASES)('%s', async (_title, message, isSplit) => {
      const { json } = await exchange(subject(), 'typed-kilo/short', { messages: [userMessage(), message] });
      const { aisbf_chunked = false, choices } = completion.parse(json);
      expect(aisbf_chunked).toBe(isSplit);
      expect(choices[0].message.content).toMatch(isSplit ? /^$/ : /^hello from beta/);
    });
  });
}
