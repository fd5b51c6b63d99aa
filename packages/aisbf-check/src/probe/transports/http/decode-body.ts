import { brotliDecompressSync, gunzipSync, inflateSync } from 'node:zlib';

type Decode = (body: Buffer, options: { readonly maxOutputLength: number }) => Buffer;

const DECODERS: ReadonlyMap<string, Decode> = new Map<string, Decode>([
  ['gzip', gunzipSync],
  ['x-gzip', gunzipSync],
  ['deflate', inflateSync],
  ['br', brotliDecompressSync],
]);

/**
 * Decodes a body to text. Some proxies compress it although the request did not ask for that. Every client handles this, so it is no failure.
 *
 * @param encoding the `content-encoding` header
 * @param maxBytes the limit for the decoded text
 * @returns undefined if the text exceeds the limit; a body that does not match its header is returned as it is, marked `undecodable`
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
