import { matchFrom, type Span } from './span.js';

/** Source of a regular expression for a quote: plain, escaped up to four times, or encoded for HTML, JSON or a URL. */
export const QUOTE = String.raw`(?:\\{0,15}["']|&(?:quot|apos|#0?3[49]|#x2[27]);|\\{1,8}u002[27]|%2[27])`;

const NEXT_QUOTE = /["'\n]|&(?:quot|apos|#0?3[49]|#x2[27]);|u002[27]|%2[27]/g;

/** The content of a string. */
export interface QuotedText extends Span {
  /** False if the string was cut off: the text, the line or an enclosing string ends first. */
  readonly isClosed: boolean;
}

/**
 * Reads a string whose content begins at `start`. Each time that JSON is quoted in JSON, the backslashes before a quote double and gain one
 * more, so their number tells a quote in the content from the closing one, and from the end of an enclosing string.
 */
export function readQuotedText(text: string, start: number, openingQuote: string): QuotedText {
  const mark = openingQuote.replace(/^\\+/, '');
  const escapes = openingQuote.length - mark.length;
  const period = 2 * (escapes + 1);
  for (let match = matchFrom(NEXT_QUOTE, text, start); match !== null; match = NEXT_QUOTE.exec(text)) {
    const { 0: found, index } = match;
    if (found !== mark && found !== '"' && found !== '\n') continue;
    let backslashes = 0;
    while (index - backslashes > start && text[index - backslashes - 1] === '\\') backslashes++;
    if (found === mark && backslashes % period === escapes) return { start, end: index - escapes, isClosed: true };
    const isContent = found === mark ? backslashes % period === period - 1 : backslashes % 2 === 1;
    if (!isContent) return { start, end: index - backslashes, isClosed: false };
  }
  return { start, end: text.length, isClosed: false };
}
