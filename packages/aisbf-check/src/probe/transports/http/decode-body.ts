import { brotliDecompressSync, gunzipSync, inflateSync } from 'node:zlib';

type Decode = (body: Buffer, options: { readonly maxOutputLength: number }) => Buffer;

const DECODERS: ReadonlyMap<string, Decode> = new Map<string, Decode>([
  ['gzip', gunzipSync],
  ['x-gzip', gunzipSync],
  ['deflate', inflateSync],
  ['br', brotliDecompressSync],
]);

/**
 * The text of a body. Some proxies encode it unasked: every client reads that, so it is no failure.
 *
 * @param encoding the `content-encoding` header
 * @param maxBytes of the text
 * @returns undefined where the text is longer; a body that is not what the header says stays as it came, and is marked
 */
export function decodeBody(
  body: Buffer,
  encoding: string | undefined,
  maxBytes: number,
): { readonly text: string; readonly undecodable?: true } | undefined {
  const decode = DECODERS.get(encoding?.trim().toLowerCase() ?? '');
  if (decode === undefined || body.length === 0) return { text: body.toString('utf8') };
  try {
    return { text: decode(body, { maxOutputLength: maxBytes }).toString('utf8') };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    return { text: body.toString('utf8'), undecodable: true };
  }
}
