import { matchFrom, type Span } from './span.js';

// Finds the end of a quoted string in raw text, which may be JSON that is nested in other JSON strings.

/** The source of a regular expression for a quote: plain, escaped up to 4 times (15 backslashes), or encoded for HTML, JSON or a URL. */
export const QUOTE = String.raw`(?:\\{0,15}["']|&(?:quot|apos|#0?3[49]|#x2[27]);|\\{1,8}u002[27]|%2[27])`;

/** Matches the next quote in any encoding, without its backslashes, or a line break. */
const NEXT_QUOTE = /["'\n]|&(?:quot|apos|#0?3[49]|#x2[27]);|u002[27]|%2[27]/g;

/** The content of a string. */
export interface QuotedText extends Span {
  /** False if the string was cut off: the text, the line or an enclosing string ends first. */
  readonly isClosed: boolean;
}

/**
 * Reads a string whose content begins at `start`. The number of backslashes before a quote shows how deeply it is nested: 0, 1, 3, 7 and
 * so on. In a string that was opened by `\"`, the next `\"` closes it, `\\\"` is part of its content, and `"` ends the enclosing string.
 */
export function readQuotedText(text: string, start: number, openingQuote: string): QuotedText {
  const bareQuote = openingQuote.replace(/^\\+/, '');
  const backslashesOfDelimiter = openingQuote.length - bareQuote.length;
  // A literal backslash in the content is written as this many backslashes. Multiples of it before a quote do not escape the quote.
  const literalBackslashLength = 2 * (backslashesOfDelimiter + 1);
  for (let match = matchFrom(NEXT_QUOTE, text, start); match !== null; match = NEXT_QUOTE.exec(text)) {
    const { 0: found, index } = match;
    const isSameQuote = found === bareQuote;
    const mayEndEnclosingText = found === '"' || found === '\n';
    if (!isSameQuote && !mayEndEnclosingText) continue;
    let backslashes = 0;
    while (index - backslashes > start && text[index - backslashes - 1] === '\\') backslashes++;
    const escapingBackslashes = backslashes % literalBackslashLength;
    const isClosingQuote = isSameQuote && escapingBackslashes === backslashesOfDelimiter;
    if (isClosingQuote) return { start, end: index - backslashesOfDelimiter, isClosed: true };
    const isContent = isSameQuote ? escapingBackslashes === literalBackslashLength - 1 : backslashes % 2 === 1;
    if (!isContent) return { start, end: index - backslashes, isClosed: false };
  }
  return { start, end: text.length, isClosed: false };
}
