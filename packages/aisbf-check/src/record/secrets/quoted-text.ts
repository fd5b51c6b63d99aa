import { matchFrom, type Span } from './span.js';

const HTML_QUOTE = '&(?:quot|apos|#0?3[49]|#x2[27]);';
const PERCENT_ENCODED_QUOTE = '%2[27]';

/** A quote that was escaped 4 times has 15 backslashes. */
export const QUOTE = String.raw`(?:\\{0,15}["']|${HTML_QUOTE}|\\{1,8}u002[27]|${PERCENT_ENCODED_QUOTE})`;

/** The match excludes the backslashes before a quote. */
const NEXT_QUOTE = new RegExp(String.raw`["'\n]|${HTML_QUOTE}|u002[27]|${PERCENT_ENCODED_QUOTE}`, 'g');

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
  // One backslash of the content is written as 2 backslashes in plain JSON, as 4 in JSON inside JSON, and so on.
  const literalBackslashLength = 2 * (backslashesOfDelimiter + 1);
  for (let match = matchFrom(NEXT_QUOTE, text, start); match !== null; match = NEXT_QUOTE.exec(text)) {
    const { 0: found, index } = match;
    const isSameQuote = found === bareQuote;
    const mayEndEnclosingText = found === '"' || found === '\n';
    if (!isSameQuote && !mayEndEnclosingText) continue;
    let backslashes = 0;
    while (index - backslashes > start && text[index - backslashes - 1] === '\\') backslashes++;
    // Backslashes that belong to the content do not escape the quote.
    const escapingBackslashes = backslashes % literalBackslashLength;
    const isClosingQuote = isSameQuote && escapingBackslashes === backslashesOfDelimiter;
    if (isClosingQuote) return { start, end: index - backslashesOfDelimiter, isClosed: true };
    const isEscapedOwnQuote = escapingBackslashes === literalBackslashLength - 1;
    const isEscaped = backslashes % 2 === 1;
    const isContent = isSameQuote ? isEscapedOwnQuote : isEscaped;
    if (!isContent) return { start, end: index - backslashes, isClosed: false };
  }
  return { start, end: text.length, isClosed: false };
}
