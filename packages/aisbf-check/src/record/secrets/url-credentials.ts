import { END_OF_CACHED_ENDPOINT, ENDING_ESCAPE, indexFrom, matchFrom, PLACEHOLDER, type Span } from './span.js';

/** What precedes a URL's authority: `://`, also escaped or percent-encoded, or the name of an endpoint whose scheme was forgotten. */
export const BEFORE_AUTHORITY =
  /:\\{0,8}\/\\{0,8}\/|%3[aA]%2[fF]%2[fF]|endpoint(?:\\{0,7}["']: ?\\{0,7}["']|:)(?![a-zA-Z]{1,16}:\\{0,8}\/)/g;

/* A URL also ends where the next one begins. No character is then read twice, so the search takes linear time. */
const URL_ENDS = String.raw`["<>\r\n]|'[,:)\]}]|${ENDING_ESCAPE}|${END_OF_CACHED_ENDPOINT}|${BEFORE_AUTHORITY.source}`;
const END_OF_URL = new RegExp(String.raw`\s|${URL_ENDS}`, 'g');
/** A URL that is a whole JSON string may have spaces in its password. */
const END_OF_QUOTED_URL = new RegExp(URL_ENDS, 'g');
const OPENING_QUOTE = /(?<="[a-z]{1,16}):/y;

/** A user name and a colon, followed by something other than a port. */
const USER_AND_PASSWORD = /^[^\s:/?#[]*:(?!\d{0,5}(?:$|[\s/?#\\]|[.,;:')\]}…]+(?:$|\s)))/;
/** The same where no `@` follows, because the text was truncated. `host:PORT` is a template. */
const TRUNCATED_PASSWORD = /^[^:[]*:(?!\d{0,5}(?![\w-])|PORT)/;
const ALREADY_REDACTED = new RegExp(`^(?:[^:]*:)?${PLACEHOLDER}$`);

/** The length of the credentials at the start of `rest`, which is a URL without its scheme; 0 if there are none. */
function credentialsLength(rest: string, hasScheme: boolean): number {
  const pathAt = rest.search(/[\s/?#]/);
  const authority = pathAt === -1 ? rest : rest.slice(0, pathAt);
  if (authority.includes('@')) return authority.lastIndexOf('@');
  if (!USER_AND_PASSWORD.test(rest)) return 0;
  // Operators paste passwords without encoding `/`, `?` or `#`.
  if (rest.includes('@')) return rest.indexOf('@');
  return hasScheme && rest[pathAt] !== '/' && TRUNCATED_PASSWORD.test(authority) ? authority.length : 0;
}

/** Returns the length of the credentials in a URL that is percent-encoded, as in the query of another URL. */
function encodedCredentialsLength(rest: string): number {
  const [authority = ''] = rest.split(/%2f|[&/#]/i, 1);
  return Math.max(0, authority.lastIndexOf('%40'));
}

/** Finds the credentials of URLs. The user name is included, because many services take a token there. */
export function findUrlCredentials(text: string): Span[] {
  const spans: Span[] = [];
  for (let match = matchFrom(BEFORE_AUTHORITY, text, 0); match !== null; ) {
    const start = match.index + match[0].length;
    const isQuoted = matchFrom(OPENING_QUOTE, text, match.index) !== null;
    const end = indexFrom(isQuoted ? END_OF_QUOTED_URL : END_OF_URL, text, start);
    const rest = text.slice(start, end);
    const length = match[0].startsWith('%') ? encodedCredentialsLength(rest) : credentialsLength(rest, match[0].startsWith(':'));
    if (length > 0 && !ALREADY_REDACTED.test(rest.slice(0, length))) spans.push({ start, end: start + length });
    match = matchFrom(BEFORE_AUTHORITY, text, end);
  }
  return spans;
}
