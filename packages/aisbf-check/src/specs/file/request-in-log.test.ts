import { expect, test } from 'vitest';
import { filterForRequest, filterForRequestInLines } from './request-in-log.js';

const request = { model: 'a/b', messages: [{ role: 'user', content: 'Hi' }] };
const text = JSON.stringify(request);
const post = (body: string) => ({ request: { postData: { text: body } }, response: { content: { text } } });

test.each([
  [
    { log: { entries: [{ request: {} }, post(text), post('{"messages": []}'), post('a=1')] } },
    '.log.entries[1].request.postData.text | fromjson',
  ],
  [{ err: { requestBodyValues: request } }, '.err.requestBodyValues'],
  [[request, request], '.[1]'],
  [text, 'fromjson'],
  [JSON.stringify(text), 'fromjson | fromjson'],
  [{ line: JSON.stringify([{ body: text }]) }, '.line | fromjson | .[0].body | fromjson'],
  [{ 'http.body': request }, '.["http.body"]'],
  [{ a: { "it's | [b]": request } }, String.raw`.a["it\u0027s | [b]"]`],
  [{ log: { entries: [post('a=1')] } }, undefined],
  [{ messages: 5, text: '{' }, undefined],
])('the request in %j is at %s', (log, filter) => {
  expect(filterForRequest(log)).toBe(filter);
});

test('a text that is nested without end holds no request', () => {
  expect(filterForRequest({ a: `${'['.repeat(50_000)}${']'.repeat(50_000)}` })).toBeUndefined();
});

test.each([
  [`${text}\r\n\r\n{"body": ${text}}\r\n{}\r\n`, '[., inputs][1].body'],
  [`${text}\n`, undefined],
  [JSON.stringify(request, null, 1), undefined],
  [`${text}\nINFO done`, undefined],
])('the request in the lines %j is at %s', (log, filter) => {
  expect(filterForRequestInLines(log)).toBe(filter);
});
