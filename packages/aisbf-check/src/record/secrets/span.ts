import { REDACTED } from '../../model/redacted.js';

/** A part of a text; `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Source of a regular expression for what is already redacted: a digest, or the `${NAME}` of one of the run's own secrets. */
export const PLACEHOLDER = String.raw`(?:${REDACTED}|\$\{[^{}"]{1,200}\})`;

/**
 * Source of a regular expression for a backslash that ends an unquoted value, as in `\"` and `\n`. JSON encoders also escape
 * slashes and letters beyond ASCII; those belong to the value.
 */
export const ENDING_ESCAPE = String.raw`\\(?!\\{0,7}(?:/|u(?!00[023])))`;

/** Source of a regular expression for what follows a provider's endpoint in a key of the response cache. */
export const END_OF_CACHED_ENDPOINT = String.raw`\|model:`;

/** Returns the first match of a global pattern at or after `from`. A sticky pattern must match exactly at `from`. */
export function matchFrom(pattern: RegExp, text: string, from: number): RegExpExecArray | null {
  pattern.lastIndex = from;
  return pattern.exec(text);
}

/** Where a global pattern matches next, or the length of the text. */
export const indexFrom = (pattern: RegExp, text: string, from: number): number => matchFrom(pattern, text, from)?.index ?? text.length;
