import type { Transform } from 'node:stream';
import { createBrotliDecompress, createGunzip, createInflate, createInflateRaw } from 'node:zlib';

/** A part of a body, and its arrival in milliseconds since the request was sent. */
export interface Chunk {
  readonly bytes: Buffer;
  readonly arrivalMs: number;
}

type Decoded = readonly Chunk[] | 'too-large' | 'undecodable';
type CreateDecoder = (firstByte: number) => Transform;

/** The low bits of a zlib header name this method (RFC 1950). Some servers omit that header, and clients accept it. */
const ZLIB_METHOD = 8;

const DECODERS: ReadonlyMap<string, CreateDecoder> = new Map<string, CreateDecoder>([
  ['gzip', () => createGunzip()],
  ['x-gzip', () => createGunzip()],
  ['deflate', (firstByte) => (firstByte % 16 === ZLIB_METHOD ? createInflate() : createInflateRaw())],
  ['br', () => createBrotliDecompress()],
]);

/** As in clients, a body that lacks only its end is read as far as it goes. */
async function decodeOnce(chunks: readonly Chunk[], createDecoder: CreateDecoder, maxBytes: number): Promise<Decoded> {
  const decoder = createDecoder(chunks[0]?.bytes[0] ?? 0);
  const decoded: Chunk[] = [];
  const output: Buffer[] = [];
  let size = 0;
  decoder.on('data', (bytes: Buffer) => {
    size += bytes.length;
    if (size > maxBytes) decoder.destroy(new RangeError('the decoded body is too long'));
    else output.push(bytes);
  });
  const ended = new Promise<Error | undefined>((resolve) => decoder.on('error', resolve).on('end', () => resolve(undefined)));
  try {
    for (const { bytes, arrivalMs } of chunks) {
      const error = await Promise.race([ended, new Promise((resolve) => decoder.write(bytes, resolve))]);
      // Reading emits the output that the decoder still holds.
      while (decoder.read() !== null);
      if (size > maxBytes) return 'too-large';
      if (error) return 'undecodable';
      if (output.length > 0) decoded.push({ bytes: Buffer.concat(output.splice(0)), arrivalMs });
    }
    if (size > 0) return decoded;
    decoder.end();
    return (await ended) === undefined ? decoded : 'undecodable';
  } finally {
    decoder.destroy();
  }
}

/**
 * Decodes a body chunk by chunk, so that each part gets the time at which a client could first read it. A compressor may send its header
 * at once and hold back all the rest.
 *
 * @param encoding the `content-encoding` header
 * @param maxBytes the limit for the decoded body
 */
export async function decodeBody(chunks: readonly Chunk[], encoding: string, maxBytes: number): Promise<Decoded> {
  let body: Decoded = chunks;
  for (const name of encoding.split(',').reverse()) {
    if (typeof body === 'string' || body.length === 0) break;
    const createDecoder = DECODERS.get(name.trim().toLowerCase());
    if (createDecoder !== undefined) body = await decodeOnce(body, createDecoder, maxBytes);
  }
  return body;
}
