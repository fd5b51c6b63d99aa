import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { decodeBody } from './decode-body.js';

const text = '{"status":"ok"}'.repeat(10_000);
const GZIP_HEADER_BYTES = 10;

async function decode(encoding: string, ...parts: readonly Buffer[]) {
  const chunks = parts.map((bytes, arrivalMs) => ({ bytes, arrivalMs }));
  const decoded = await decodeBody(chunks, encoding, text.length);
  return typeof decoded === 'string' ? decoded : decoded.map(({ bytes, arrivalMs }) => [String(bytes), arrivalMs]);
}

it.each([
  ['gzip', gzipSync(text)],
  ['GZIP ', gzipSync(text)],
  ['deflate', deflateSync(text)],
  ['deflate', deflateRawSync(text)],
  ['br', brotliCompressSync(text)],
  ['gzip, br', brotliCompressSync(gzipSync(text))],
  ['identity', Buffer.from(text)],
])('a body encoded as %s is read', async (encoding, body) => {
  expect(await decode(encoding, body)).toEqual([[text, 0]]);
});

it('a chunk without any text does not count as an arrival', async () => {
  const body = gzipSync('ok');
  expect(await decode('gzip', body.subarray(0, GZIP_HEADER_BYTES), body.subarray(GZIP_HEADER_BYTES, -4), body.subarray(-4))).toEqual([
    ['ok', 1],
  ]);
  expect(await decode('gzip', gzipSync(''))).toEqual([]);
});

it.each([
  ['gzip', gzipSync],
  ['br', brotliCompressSync],
])('padding after the end of %s is ignored', async (encoding, compress) => {
  const padding = Buffer.alloc(4);
  expect(await decode(encoding, compress('ok'), padding, padding, padding)).toEqual([['ok', 0]]);
  expect(await decode(encoding, compress(''), padding, padding)).toEqual([]);
});

it('a body may not exceed the limit when it is decoded', async () => {
  expect(await decode('gzip', gzipSync(`${text} `))).toBe('too-large');
});

it.each([Buffer.from(text), gzipSync(text).subarray(0, 7)])('body %# does not match its header', async (body) => {
  expect(await decode('gzip', body)).toBe('undecodable');
});
