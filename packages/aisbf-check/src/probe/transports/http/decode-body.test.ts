import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { decodeBody } from './decode-body.js';

const text = '{"status":"ok"}';
const LIMIT = 1_000;

it.each([
  ['gzip', gzipSync(text)],
  ['GZIP ', gzipSync(text)],
  ['deflate', deflateSync(text)],
  ['br', brotliCompressSync(text)],
  [undefined, Buffer.from(text)],
  ['identity', Buffer.from(text)],
])('a body encoded as %s is read', (encoding, body) => {
  expect(decodeBody(body, encoding, LIMIT)).toEqual({ text });
});

it('a body that exceeds the limit when decoded gives undefined', () => {
  const body = gzipSync('a'.repeat(LIMIT + 1));
  expect(decodeBody(body, 'gzip', LIMIT)).toBeUndefined();
});

it('a body that does not match its header is marked undecodable', () => {
  expect(decodeBody(Buffer.from(text), 'gzip', LIMIT)).toEqual({ text, undecodable: true });
});
