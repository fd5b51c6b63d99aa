import { expect, it } from 'vitest';
import type { JsonSchema } from '../../model/spec.js';
import { evaluateBody } from './response-assertions.js';

const COMPLETION = { id: '1', object: 'chat.completion', model: 'm', citations: [], choices: [{ message: { content: 'Hello' } }] };
const TOPIC = { properties: { topic: { enum: ['billing'] } } };

function evaluate(expected: Parameters<typeof evaluateBody>[1], body: object = COMPLETION) {
  const response = { kind: 'http', status: 200, headers: {}, body: JSON.stringify(body), truncated: false, headersMs: 1 } as const;
  return evaluateBody({ response, variables: {}, schemas: {} }, expected);
}

it.each<JsonSchema>([
  TOPIC,
  { type: 'object' },
  { properties: { id: {}, subject: {} } },
  { anyOf: [TOPIC] },
  { $ref: '#/$defs/reply', $defs: { reply: TOPIC } },
  { items: TOPIC },
])('the schema %j passes for prose, with a warning', (schema) => {
  expect(evaluate({ kind: 'schema', schema })).toEqual({ kind: 'met', warning: expect.stringContaining('write contentSchema') });
});

it.each<JsonSchema>([{ required: ['topic'] }, { type: 'array' }])('the failure of the schema %j names contentSchema', (schema) => {
  expect(evaluate({ kind: 'schema', schema })).toMatchObject({ received: expect.stringContaining('write contentSchema') });
});

it.each<JsonSchema>([
  { required: ['choices'], properties: { provider: {} } },
  { type: 'object', required: ['id', 'model'] },
  { properties: { usage: { type: 'object' } } },
  { required: ['id', 'object', 'model'], properties: { provider: {} } },
  { required: ['citations'] },
  { properties: { debug: false } },
  { type: 'object', not: { required: ['error'] } },
])('the schema %j of a completion passes in silence', (schema) => {
  expect(evaluate({ kind: 'schema', schema })).toEqual({ kind: 'met' });
});

it('another response gets no advice', () => {
  expect(evaluate({ kind: 'schema', schema: TOPIC }, { status: 'ok' })).toEqual({ kind: 'met' });
});

it.each([
  ['topic', true],
  ['usage.total_tokens', false],
  ['length(choices)', false],
])('a failure of json at %s names contentJson: %s', (expression, isNamed) => {
  expect(JSON.stringify(evaluate({ kind: 'json', expression, matcher: { equals: 7 } })).includes('contentJson')).toBe(isNamed);
});
