import type { Json } from './json.js';

/**
 * Imitates Python's UTF-8 encoder, which refuses half a character (a lone surrogate). `slice` leaves one where it cuts an emoji.
 * @throws with Python's message. Its position counts the characters of the value as JSON.
 */
export function assertEncodable(value: Json): void {
  // `JSON.stringify` escapes a surrogate only if it is alone. Written backslashes are blanked, so that the text `\ud83d` passes.
  const json = JSON.stringify(value).replaceAll('\\\\', '  ');
  const halves = /(\\ud[89a-f]..)+/.exec(json);
  if (halves === null) return;
  const start = [...json.slice(0, halves.index)].length;
  const end = start + halves[0].length / '\\ud83d'.length - 1;
  const place = start === end ? `character '${halves[0]}' in position ${start}` : `characters in position ${start}-${end}`;
  throw new Error(`'utf-8' codec can't encode ${place}: surrogates not allowed`);
}
