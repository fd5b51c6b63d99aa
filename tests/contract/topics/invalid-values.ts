import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { Subject } from '../support/subject.js';
import { exchange, userMessage } from '../support/typed-routes.js';

const rejectionSchema = z.object({ detail: z.array(z.object({ type: z.string(), loc: z.array(z.union([z.string(), z.number()])) })) });
const inMessage = (fields: object) => ({ messages: [{ ...userMessage(), ...fields }] });

const INVALID = [
  ['a fractional max_tokens', { max_tokens: 819.2 }, ['max_tokens: int_from_float']],
  ['a fractional max_tokens as text', { max_tokens: '819.2' }, ['max_tokens: int_parsing']],
  ['tools as an object', { tools: {} }, ['tools: list_type']],
  ['a tool as text', { tools: [{}, 'get_order'] }, ['tools.1: dict_type']],
  ['tool_choice as a list', { tool_choice: [] }, ['tool_choice.str: string_type', 'tool_choice.dict[any,any]: dict_type']],
  ['tool_calls as an object', inMessage({ tool_calls: {} }), ['messages.0.tool_calls: list_type']],
  ['a tool call that is null', inMessage({ tool_calls: [null] }), ['messages.0.tool_calls.0: dict_type']],
  ['tool_call_id as a number', inMessage({ tool_call_id: 1 }), ['messages.0.tool_call_id: string_type']],
  ['name as a number', inMessage({ name: 7 }), ['messages.0.name: string_type']],
] as const;

const LENIENT = [
  ['max_tokens as text', { max_tokens: '256' }, { max_tokens: 256 }],
  ['max_tokens as text with a fraction of zero', { max_tokens: '256.0' }, { max_tokens: 256 }],
  ['booleans as numbers', { max_tokens: true, temperature: false }, { max_tokens: 1, temperature: 0 }],
  ['a fractional temperature', { temperature: 0.25 }, { temperature: 0.25 }],
  ['an empty list of tools', { tools: [] }, { tools: [] }],
  ['nulls', { max_tokens: null, tools: null, tool_choice: null, ...inMessage({ tool_calls: null, tool_call_id: null, name: null }) }, {}],
] as const;

/** Tests which values of a wrong type a node rejects, and which it converts (docs/internals/aisbf 1.6). */
export function invalidValuesContract(subject: () => Subject): void {
  describe('values of a wrong type', () => {
    it.each(INVALID)('%s gets 422', async (_title, more, mistakes) => {
      const { status, json, received } = await exchange(subject(), 'typed-kilo/m', more);
      expect([status, received]).toEqual([422, []]);
      expect(rejectionSchema.parse(json).detail.map(({ loc, type }) => `${loc.slice(1).join('.')}: ${type}`)).toEqual(mistakes);
    });

    it.each(LENIENT)('the node accepts %s', async (_title, more, sent) => {
      expect(await exchange(subject(), 'typed-kilo/m', more)).toMatchObject({ status: 200, received: [sent] });
    });
  });
}
