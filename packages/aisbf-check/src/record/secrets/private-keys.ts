import { matchFrom, type Span } from './span.js';

/** The first line of a private key in the formats of PEM, OpenSSH and OpenPGP. */
const BEGIN_OF_PRIVATE_KEY = /-----BEGIN [A-Z\d ]{0,30}PRIVATE KEY(?: BLOCK)?-----/g;

/** Between two lines, a pasted key may have escaped line breaks, indentation, quotation marks, or the `+` that joins strings. */
const LINE_BREAK = String.raw`(?:[\s"'>#,]|\+(?=[\s"']|\\{1,15}[nr"])|\\{1,15}[nrt"']){0,200}`;
/** Matches the header fields of an encrypted key or of OpenPGP, such as `Proc-Type: 4,ENCRYPTED`. */
const HEADER_FIELDS = new RegExp(String.raw`(?:${LINE_BREAK}[A-Z][\w-]{1,20}: [^\r\n\\"]{1,100}){0,5}`, 'y');
/** Some JSON encoders escape `/`, `+` and `=`. */
const BASE64_LINE = new RegExp(String.raw`${LINE_BREAK}((?:[A-Za-z\d+/=]+|\\{1,15}(?:/|u002[bBfF]|u003[dD])){1,400})`, 'y');
/** The last line is followed by the footer, by the checksum of OpenPGP, or by the place where the text was cut off. */
const AFTER_LAST_LINE = new RegExp(String.raw`${LINE_BREAK}(?:-----END|=|…|$)|\.\.\.|\\{0,15}"`, 'y');
const MIN_LINE_LENGTH = 16;

/** Returns a span for each line, so that the text around the lines stays valid JSON, and each line is also found in a code frame. */
function linesOfKey(text: string, afterBegin: number): Span[] {
  const lines: Span[] = [];
  let position = afterBegin + (matchFrom(HEADER_FIELDS, text, afterBegin)?.[0].length ?? 0);
  for (let match = matchFrom(BASE64_LINE, text, position); match !== null; match = matchFrom(BASE64_LINE, text, position)) {
    const [whole, line = ''] = match;
    position += whole.length;
    const isShort = line.length < MIN_LINE_LENGTH;
    const isLastLine = lines.length > 0 && matchFrom(AFTER_LAST_LINE, text, position) !== null;
    if (!isShort || isLastLine) lines.push({ start: position - line.length, end: position });
    if (isShort) break;
  }
  return lines;
}

export const findPrivateKeys = (text: string): Span[] =>
  [...text.matchAll(BEGIN_OF_PRIVATE_KEY)].flatMap(({ 0: begin, index }) => linesOfKey(text, index + begin.length));
