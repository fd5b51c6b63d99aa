import { expect, test } from 'vitest';
import { completionDetails } from './completion-details.js';

const stream = (deltas: readonly object[], arrivalsMs: readonly number[]) => ({
  kind: 'http' as const,
  status: 200,
  headers: { 'content-type': 'text/event-stream' },
  body: `${deltas.map((delta) => `data: ${JSON.stringify({ choices: [{ delta }] })}\n\n`).join('')}data: [DONE]\n\n`,
  truncated: false,
  headersMs: 1,
  arrivalsMs,
});

test('the parts of streamed tool calls are joined by their index', () => {
  const part = (index: number, called: object) => ({ tool_calls: [{ index, function: called }] });
  const deltas = [part(0, { name: 'a', arguments: '{"x"' }), part(1, { name: 'b' }), part(0, { arguments: ':1}' })];
  expect(completionDetails(stream(deltas, [])).toolCalls).toEqual([
    { name: 'a', arguments: '{"x":1}' },
    { name: 'b', arguments: '' },
  ]);
});

test('a chunk that only names the role is not the first token', () => {
  expect(completionDetails(stream([{ role: 'assistant' }, { content: 'Hi' }], [5, 900, 950])).firstTokenMs).toBe(900);
});
