import type { Json } from 'aisbf-check/runs';
import { expect, test } from 'vitest';
import { SecretRemover } from './secret-remover.js';

const KEY = `sk-proj-${'Zx81Qw7Lm2Vb9Nc4'.repeat(2)}`;
const SIGNED_LINK = 'https://files.example/a.png?sv=2024&sig=Zx81Qw7Lm2Vb';

const says = (content: Json) => ({ messages: [{ role: 'user', content }] });
const calls = (values: string) => ({
  messages: [{ role: 'assistant', tool_calls: [{ function: { name: 'log_in', arguments: values } }] }],
});
const picture = (url: string) => says([{ type: 'image_url', image_url: { url } }]);
const clean = (body: Json, ...others: readonly Json[]) => new SecretRemover([body, ...others]).body(body);

test.each([
  [says(`Use ${KEY}.`), says('Use REMOVED.'), 'messages[0].content'],
  [says(`Read ${SIGNED_LINK}`), says('Read https://files.example/a.png?sv=2024&sig=REMOVED'), 'messages[0].content'],
  [calls('{"password": "hunter-22"}'), calls('{"password": "REMOVED"}'), 'messages[0].tool_calls[0].function.arguments'],
  [calls('{"password": 471147, "id": 7}'), calls('{"password": "REMOVED", "id": 7}'), 'messages[0].tool_calls[0].function.arguments'],
])('a secret in %j is replaced, and its place is named', (sent, body, place) => {
  expect(clean(sent)).toEqual({ body, removedAt: [place], hasBrokenLink: false });
});

test('a field that nodes drop loses only the keys of its secrets', () => {
  const metadata = { team: 'desk', trace: { api_key: 'made-up-4711', id: 7 }, tags: ['eu', KEY] };
  expect(clean({ ...says('Hi'), user: KEY, metadata })).toMatchObject({ removedAt: [] });
  expect(clean({ ...says('Hi'), user: KEY, metadata }).body).toEqual({
    ...says('Hi'),
    metadata: { team: 'desk', trace: { id: 7 }, tags: ['eu'] },
  });
});

test('a key that only another request names as such is removed too', () => {
  const key = 'q8Zr41LmPw09XyTb77Kd';
  expect(clean(says(`Try ${key}`), { headers: { 'x-api-key': key } }).body).toEqual(says('Try REMOVED'));
});

test('a signed link to a picture breaks', () => {
  expect(clean(picture(SIGNED_LINK))).toMatchObject({ removedAt: ['messages[0].content[0].image_url.url'], hasBrokenLink: true });
});

test.each<Json>([
  picture('https://shop.example/orders/6f1c2b1e-aaaa-4bbb-8ccc-1234567890ab/a.png?id=7'),
  says('The form says password: required. The log has [redacted:3f2a9c1e77b0].'),
  { tools: [{ type: 'function', function: { name: 'log_in', parameters: { properties: { api_key: { type: 'string' } } } } }] },
])('%j stays as it is', (body) => {
  expect(clean(body)).toEqual({ body, removedAt: [], hasBrokenLink: false });
});
