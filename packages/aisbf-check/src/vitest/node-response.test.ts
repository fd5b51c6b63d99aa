import { expect, test } from 'vitest';
import { nodeResponse } from './node-response.js';

const responseWith = (body: string, more = {}) =>
  nodeResponse('GET /', {
    kind: 'answered',
    answer: { kind: 'http', status: 200, headers: {}, headersMs: 1, body, truncated: false, ...more },
  });

test('json() parses the body, or says why it cannot', () => {
  expect(responseWith('[1]').json()).toEqual([1]);
  expect(responseWith('<html>').json).toThrow('(HTTP 200) is not JSON');
  expect(responseWith('[1', { truncated: true }).json).toThrow('is truncated');
  expect(responseWith('[1', { incomplete: true }).json).toThrow('is truncated');
});

test('a request without a response throws its cause', () => {
  expect(() => nodeResponse('GET /', { kind: 'unanswered', class: 'refused', message: 'refused' })).toThrow('Failed to GET /: refused.');
});
