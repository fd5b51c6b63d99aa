import { QUOTE, readQuotedText } from './quoted-text.js';
import { ENDING_ESCAPE, indexFrom, matchFrom, PLACEHOLDER, type Span } from './span.js';

export const CURL = /curl(?:\.exe)?[ \\]/g;
/** Matches `-u`, `-U`, `--user` and `--proxy-user`, also after options without a value, as in `-sSu`. */
const USER_OPTION = /(?<=\s|\\[nt])(?:--(?:proxy-)?user[ =]|-[fiIkLNsSv]{0,8}[uU]) {0,8}/g;
const OPENING_QUOTE = new RegExp(QUOTE, 'y');
const END_OF_WORD = new RegExp(String.raw`[\s"'\x60]|${ENDING_ESCAPE}`, 'g');
/** Other programs take `-u` with a URL, with `UID:GID` or with a date format. A variable or a marker holds no secret. */
const NO_CREDENTIALS = new RegExp(String.raw`^[^:]*$|^\w+:\\*/|^\d+:\d+;?$|^[+$]|:(?:\$\w+|${PLACEHOLDER})$|^${PLACEHOLDER}$`);
/** In `{"curl -u ": 1}` the quote closes a string, and what follows it is no value. */
const JSON_SYNTAX = /^\s*(?:[,}\]]|:\s*(?:$|[[{\d-]|true|false|null))/;

/** Returns the shell word at `start`, without its quotation marks. */
function wordAt(text: string, start: number): Span {
  const quote = matchFrom(OPENING_QUOTE, text, start)?.[0];
  if (quote === undefined) return { start, end: indexFrom(END_OF_WORD, text, start) };
  const quoted = readQuotedText(text, start + quote.length, quote);
  return { start: quoted.start, end: JSON_SYNTAX.test(text.slice(quoted.start, quoted.end)) ? quoted.start : quoted.end };
}

/** Finds the `USER:PASSWORD` of curl commands. The user name is included, because many services take a token there. */
export function findCurlCredentials(text: string): Span[] {
  const spans: Span[] = [];
  for (let match = matchFrom(USER_OPTION, text, indexFrom(CURL, text, 0)); match !== null;) {
    const word = wordAt(text, match.index + match[0].length);
    // The password may have quotation marks of its own, as in `ops:'two words'`.
    const parts = text[word.end - 1] === ':' ? [word, wordAt(text, word.end)] : [word];
    const login = parts.map(({ start, end }) => text.slice(start, end)).join('');
    if (!NO_CREDENTIALS.test(login)) spans.push(...parts.filter(({ start, end }) => end > start));
    match = matchFrom(USER_OPTION, text, parts.at(-1)?.end ?? word.end);
  }
  return spans;
}
