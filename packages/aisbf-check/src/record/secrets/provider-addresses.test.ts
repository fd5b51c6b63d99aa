import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import type { Outcome } from '../../model/observation.js';
import { Redactor } from '../redact.js';
import { redactOutcome } from '../redact-outcome.js';
import { RequestSecrets } from './request-secrets.js';

const ID = '3b1f7c52-9d4e-4a86-b0c3-7e5a2d9f1c48';
const URL = `https://shop.example/${ID}/openai`;

const reply = (content: string, more: object = {}) => answered(200, { choices: [{ message: { content } }], ...more });
function stream(id: string, content: string): Outcome {
  const chunk = { id, choices: [{ delta: { content }, finish_reason: 'stop' }] };
  return answered(200, `data: ${JSON.stringify(chunk)}\n\ndata: [DONE]\n\n`, { headers: { 'content-type': 'text/event-stream' } });
}
const row = (column: string, value: string): Outcome => ({ kind: 'answered', answer: { kind: 'sql', rows: [{ [column]: value }] } });
const redacted = (outcome: Outcome): string => JSON.stringify(redactOutcome(outcome, new Redactor()));

test.each<[string, Outcome]>([
  ['a listing', answered(200, { providers: { alpha: { endpoint: URL } } })],
  ['the JSON text of an MCP tool', answered(200, { result: { text: JSON.stringify({ base_url: URL }) } })],
  ['a form of the dashboard', answered(200, `<input name="endpoint" value="${URL}">`)],
  ['an address that ends like an API', answered(200, { upstream: `https://gw.example/${ID}/v1` })],
  ['an error in any words', answered(500, { detail: `No route to ${URL}` })],
  ['an error with status 200', answered(200, { alpha: { last_error: `No route to ${URL}` } })],
  ["a rotation's error in the form of a reply", reply(`No route to ${URL}`, { aisbf_error: true })],
  ["a rotation's error in the form of a stream", stream('error-1', `All providers in rotation 'a' failed. No route to ${URL}`)],
  ['the error of a connection', { kind: 'unanswered', class: 'refused', message: `No route to ${URL}` }],
  ['a header', answered(200, {}, { headers: { 'x-model-api-base': URL } })],
  ['a column of any name', row('id', URL)],
  ['a stored configuration', row('config', JSON.stringify({ endpoint: URL }))],
  ['a cache key', { kind: 'answered', answer: { kind: 'redis', keys: [`r:endpoint:${URL}|model:m`] } }],
])("a key in a provider's path is hidden in %s", (_, outcome) => {
  expect(redacted(outcome)).toMatch(/example\/\[redacted:path\w{12}\]\//);
  expect(redacted(outcome)).not.toContain(ID);
});

test.each<[string, Outcome]>([
  ['a reply', reply(`See ${URL}`)],
  ['a reply about an API', reply(JSON.stringify({ endpoint: `https://shop.example/${ID}/v1`, error: 'none' }), { error: null })],
  ['a stream', stream('chat-1', `The endpoint: ${URL}`)],
  ['a generated image', answered(200, { data: [{ url: URL }] })],
  ['a redirect', answered(302, '', { headers: { location: URL } })],
  ['a text in a row', row('message', `See ${URL}`)],
])('a link stays whole in %s', (_, outcome) => {
  expect(redacted(outcome)).toBe(JSON.stringify(outcome));
});

test("a request keeps the link of its prompt, and loses the key in a provider's address", () => {
  const redactRequest = (body: Record<string, string>) => JSON.stringify(new RequestSecrets(new Redactor()).json(body));
  expect(redactRequest({ content: `Sum up ${URL}` })).toContain(URL);
  expect(redactRequest({ api_base: URL })).not.toContain(ID);
});
