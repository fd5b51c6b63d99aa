import { REDACTED } from '../../model/redacted.js';

// Types, patterns and helpers that the searches for secrets in raw text share.

/** A part of a text; `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** A regular expression source for what is already redacted: the marker of a hashed secret, or `${NAME}` for a secret of the cluster file. */
export const PLACEHOLDER = String.raw`(?:${REDACTED}|\$\{[^{}"]{1,200}\})`;

/**
 * A regular expression source for a backslash that ends an unquoted value, as in `\"` and `\n`. It excludes `\/` and most `\uXXXX`
 * escapes, because JSON encoders use them for slashes and non-ASCII letters inside a value. Escaped ASCII punctuation does end a value.
 */
export const ENDING_ESCAPE = String.raw`\\(?!\\{0,7}(?:/|u(?!00[023])))`;

/** A regular expression source for the end of a provider's URL in a key of AISBF's response cache, where `|model:` follows the URL. */
export const END_OF_CACHED_ENDPOINT = String.raw`\|model:`;

/** Returns the first match of a global pattern at or after `from`. A sticky pattern must match exactly at `from`. */
export function matchFrom(pattern: RegExp, text: string, from: number): RegExpExecArray | null {
  pattern.lastIndex = from;
  return pattern.exec(text);
}

/** Returns the index of the next match of a global pattern, or the length of the text if there is none. */
export const indexFrom = (pattern: RegExp, text: string, from: number): number => matchFrom(pattern, text, from)?.index ?? text.length;
