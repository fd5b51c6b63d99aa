import { END_OF_CACHED_ENDPOINT, ENDING_ESCAPE, indexFrom, matchFrom, PLACEHOLDER, type Span } from './span.js';

// Finds `user:password` in the URLs of raw text. The text may be nested JSON, so the patterns allow backslashes before slashes and quotes.

/**
 * Matches what precedes a URL's authority (`user:password@host:port`). That is `://`, also escaped or percent-encoded, or a field named
 * `endpoint` whose value has no scheme.
 */
export const BEFORE_AUTHORITY =
  /:\\{0,8}\/\\{0,8}\/|%3[aA]%2[fF]%2[fF]|endpoint(?:\\{0,7}["']: ?\\{0,7}["']|:)(?![a-zA-Z]{1,16}:\\{0,8}\/)/g;

/**
 * A URL ends at a quote, an angle bracket, a line break, an escape or the next part of a cache key. It also ends where the next URL
 * begins, so that no character is read twice and the search takes linear time.
 */
const URL_ENDS = String.raw`["<>\r\n]|'[,:)\]}]|${ENDING_ESCAPE}|${END_OF_CACHED_ENDPOINT}|${BEFORE_AUTHORITY.source}`;
const END_OF_URL = new RegExp(String.raw`\s|${URL_ENDS}`, 'g');
/** A URL that is a whole JSON string may have spaces in its password. */
const END_OF_QUOTED_URL = new RegExp(URL_ENDS, 'g');
/** Matches the colon after a scheme that directly follows a quote, as in `"https:`. */
const COLON_OF_QUOTED_SCHEME = /(?<="[a-z]{1,16}):/y;

/** A user name and a colon, followed by something other than a port. */
const USER_AND_PASSWORD = /^[^\s:/?#[]*:(?!\d{0,5}(?:$|[\s/?#\\]|[.,;:')\]}…]+(?:$|\s)))/;
/** Matches `user:passw` in a URL that was truncated before its `@`. It excludes a port, and the literal `host:PORT` of a template. */
const TRUNCATED_PASSWORD = /^[^:[]*:(?!\d{0,5}(?![\w-])|PORT)/;
const ALREADY_REDACTED = new RegExp(`^(?:[^:]*:)?${PLACEHOLDER}$`);

/** Returns the length of the credentials at the start of `rest`, which is a URL without its scheme. Returns 0 if there are none. */
function credentialsLength(rest: string, hasScheme: boolean): number {
  const endOfAuthority = rest.search(/[\s/?#]/);
  const authority = endOfAuthority === -1 ? rest : rest.slice(0, endOfAuthority);
  if (authority.includes('@')) return authority.lastIndexOf('@');
  if (!USER_AND_PASSWORD.test(rest)) return 0;
  // Operators paste passwords without encoding `/`, `?` or `#`.
  if (rest.includes('@')) return rest.indexOf('@');
  // Without an `@`, these are credentials only if the URL was cut off in the middle of its password.
  const hasPath = rest[endOfAuthority] === '/';
  const isTruncatedInPassword = hasScheme && !hasPath && TRUNCATED_PASSWORD.test(authority);
  return isTruncatedInPassword ? authority.length : 0;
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
    const isQuoted = matchFrom(COLON_OF_QUOTED_SCHEME, text, match.index) !== null;
    const end = indexFrom(isQuoted ? END_OF_QUOTED_URL : END_OF_URL, text, start);
    const rest = text.slice(start, end);
    const isPercentEncoded = match[0].startsWith('%');
    const hasScheme = match[0].startsWith(':');
    const length = isPercentEncoded ? encodedCredentialsLength(rest) : credentialsLength(rest, hasScheme);
    if (length > 0 && !ALREADY_REDACTED.test(rest.slice(0, length))) spans.push({ start, end: start + length });
    match = matchFrom(BEFORE_AUTHORITY, text, end);
  }
  return spans;
}
