/** The maximum size of a truncated response body in a run record, in bytes. */
export const BODY_CAP = 256 * 1024;

export function capBody(text: string, cap: number = BODY_CAP): { readonly text: string; readonly truncated: boolean } {
  // A UTF-16 unit takes at most 3 bytes, so a short text fits without being encoded.
  if (text.length * 3 <= cap) return { text, truncated: false };
  const bytes = Buffer.from(text, 'utf8');
  if (bytes.length <= cap) return { text, truncated: false };
  let end = cap;
  // Bytes of the form 10xxxxxx continue a character.
  while (end > 0 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end--;
  return { text: bytes.subarray(0, end).toString('utf8'), truncated: true };
}
