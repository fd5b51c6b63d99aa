import { isIP } from 'node:net';

/** The host and port of a URL: `10.0.0.3:8080` in `http://10.0.0.3:8080/user`. */
const URL_AUTHORITY = /(?<=:\/\/)[^/\s"'|<>?#]+/u;
/** `2026-12-21` or `2026-12-21T07:46:26.123Z`. */
const DATE_WITH_OPTIONAL_TIME = /\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?Z?)?/u;
/** At least 7 digits, which may be in groups, as in the card number `4111 1111 1111 1111`. */
const LONG_NUMBER = /\d(?:[ -]?\d){6,}/u;
/** Letters and digits, which `_`, `@`, `.`, `+` or `-` may join: `denied`, `aisbf-3`, `10.0.0.3` or `user@access.id`. */
const WORD = /[\p{L}\p{N}_](?:[\p{L}\p{N}_@.+-]*[\p{L}\p{N}_])?/u;

/** A token is a piece of a text that is kept or replaced as a whole. The first of these patterns that matches decides its length. */
const TOKENS = new RegExp([URL_AUTHORITY, DATE_WITH_OPTIONAL_TIME, LONG_NUMBER, WORD].map(({ source }) => source).join('|'), 'gu');

const BEGINS_WITH_DATE = /^\d{4}-\d\d-\d\d/;
/** A number of up to 4 digits, such as a status or MySQL's error `1045`, identifies nobody. */
const SHORT_NUMBER = /^\d{1,4}$/;
const COMPOUND_SEPARATOR = /[._+-]/;

const isUrlAuthority = (text: string, tokenOffset: number): boolean => text.slice(0, tokenOffset).endsWith('://');

const isIpAddress = (token: string): boolean => isIP(token) !== 0;

/**
 * Returns the tokens of a trusted text, so that a filter can allow them in other texts too. Hosts of URLs and IP addresses are left out.
 * @example `GET http://mysql.internal/x of aisbf-1 at 10.0.0.3` gives `GET`, `http`, `x`, `of`, `aisbf-1` and `at`.
 */
export function namesIn(text: string): readonly string[] {
  const matches = [...text.matchAll(TOKENS)].filter(({ index }) => !isUrlAuthority(text, index));
  const tokens = matches.map(([token]) => token);
  return tokens.filter((token) => !isIpAddress(token));
}

/** Anonymises texts by replacing every word that is not on an allowlist. */
export interface WordFilter {
  /** Replaces unknown words with `x1`, `x2`, ... The same word always gets the same number, so that equal texts stay equal. */
  readonly text: (text: string) => string;
  /** Replaces the whole text with one placeholder, even if its words are allowed. */
  readonly whole: (text: string) => string;
  /** Returns how many distinct words and texts were replaced. */
  readonly replaced: () => number;
}

/**
 * Creates a filter from two allowlists.
 *
 * @param words allowed words in lower case; a compound such as `rotation_id` is kept if all its parts are allowed
 * @param names allowed tokens, which must match exactly
 * @example With the words `http`, `user` and `token`, `http://10.0.0.3:8080/user token-Zk3vQ9` becomes `http://x1.invalid/user x2`.
 */
export function wordFilter(words: ReadonlySet<string>, names: ReadonlySet<string>): WordFilter {
  const numbers = new Map<string, number>();

  function placeholderFor(token: string): string {
    const number = numbers.get(token) ?? numbers.size + 1;
    numbers.set(token, number);
    return `x${number}`;
  }

  const isAllowedPart = (part: string): boolean => SHORT_NUMBER.test(part) || words.has(part.toLowerCase());

  function isAllowed(token: string): boolean {
    if (names.has(token) || BEGINS_WITH_DATE.test(token)) return true;
    // An email or IP address is private even if each of its parts is allowed.
    if (token.includes('@') || isIpAddress(token)) return false;
    const parts = token.split(COMPOUND_SEPARATOR).filter((part) => part !== '');
    return parts.every(isAllowedPart);
  }

  function filterText(text: string): string {
    return text.replace(TOKENS, (token, offset: number) => {
      // The URL stays well-formed, and the reserved domain `.invalid` never resolves.
      if (isUrlAuthority(text, offset)) return `${placeholderFor(token)}.invalid`;
      return isAllowed(token) ? token : placeholderFor(token);
    });
  }

  return { text: filterText, whole: placeholderFor, replaced: () => numbers.size };
}
