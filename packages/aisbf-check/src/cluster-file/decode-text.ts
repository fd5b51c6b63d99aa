import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** `decodeText` returns this character for bytes that it cannot decode. */
export const REPLACEMENT_CHARACTER = '\ufffd';

/** Decodes as a browser does: UTF-8, unless a byte order mark says UTF-16. */
export const decodeText = (bytes: Uint8Array): string => legacyHookDecode(bytes, 'utf-8');

/** Returns a decoder for a file that begins with these bytes. It throws at invalid bytes, so the text may hold a real replacement character. */
export const strictDecoderFor = (firstBytes: Uint8Array): InstanceType<typeof TextDecoder> =>
  new TextDecoder(getBOMEncoding(firstBytes) ?? 'utf-8', { fatal: true });

export const NOT_TEXT = 'not a text in UTF-8, or in UTF-16 with a byte order mark; save it as UTF-8';

/** Invalid bytes decode to the replacement character, and UTF-16 without a byte order mark to zeros. */
export const isMisread = (text: string): boolean => text.includes(REPLACEMENT_CHARACTER) || text.includes('\0');
