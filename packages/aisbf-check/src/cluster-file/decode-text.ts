/** Detects UTF-16, which Windows editors and shells write, by its byte order mark or by the zero byte beside an ASCII letter. */
export function encodingOf([first, second]: Uint8Array): 'utf-16le' | 'utf-16be' | 'utf-8' {
  const isLittleEndian = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  if (isLittleEndian) return 'utf-16le';
  const isBigEndian = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  return isBigEndian ? 'utf-16be' : 'utf-8';
}

/**
 * The Unicode replacement character, which `decodeText` returns for bytes that it cannot decode. A text that contains it was saved in
 * some other, unknown encoding.
 */
export const REPLACEMENT_CHARACTER = '\ufffd';

/** Reads UTF-8 or UTF-16, without the byte order mark. */
export const decodeText = (bytes: Uint8Array): string => new TextDecoder(encodingOf(bytes)).decode(bytes);
