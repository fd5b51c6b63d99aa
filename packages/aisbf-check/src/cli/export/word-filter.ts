import { isIP } from 'node:net';

const URL_AUTHORITY = /(?<=:\/\/)[^/\s"'|<>?#]+/u;
const DATE_WITH_OPTIONAL_TIME = /\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?Z?)?/u;
const LONG_NUMBER = /\d(?:[ -]?\d){6,}/u;
const WORD = /[\p{L}\p{N}_](?:[\p{L}\p{N}_@.+-]*[\p{L}\p{N}_])?/u;

const TOKENS = new RegExp([URL_AUTHORITY, DATE_WITH_OPTIONAL_TIME, LONG_NUMBER, WORD].map(({ source }) => source).join('|'), 'gu');

const isDate = (token: string): boolean => /^\d{4}-\d\d-\d\d/.test(token);

const isAuthority = (text: string, offset: number): boolean => text.slice(0, offset).endsWith('://');

/** URL authorities and IP addresses are left out. */
export const namesIn = (text: string): readonly string[] =>
  [...text.matchAll(TOKENS)]
    .filter((match) => !isAuthority(text, match.index))
    .map(([token]) => token)
    .filter((token) => isIP(token) === 0);

/** Anonymises texts by replacing every word that is not on an allowlist. */
export interface WordFilter {
  /** Replaces unlisted words with `x1`, `x2`, ... The same word always gets the same number, so that equal texts stay equal. */
  readonly text: (text: string) => string;
  /** Replaces the whole text with one placeholder, even if its words are allowed. */
  readonly whole: (text: string) => string;
  /** Returns how many distinct words and texts were replaced. */
  readonly replaced: () => number;
}

/**
 * Creates a filter from two allowlists.
 *
 * @param words allowed words in lower case; a compound such as `a-b` is kept if all its parts are listed
 * @param names allowed tokens, which must match exactly
 */
export function wordFilter(words: ReadonlySet<string>, names: ReadonlySet<string>): WordFilter {
  const numbers = new Map<string, number>();
  const placeholderFor = (token: string): string => {
    const number = numbers.get(token) ?? numbers.size + 1;
    numbers.set(token, number);
    return `x${number}`;
  };
  const isShortNumber = (part: string): boolean => /^\d{1,4}$/.test(part);
  const isAllowedPart = (part: string): boolean => part === '' || isShortNumber(part) || words.has(part.toLowerCase());
  const isAllowedToken = (token: string): boolean => {
    if (names.has(token) || isDate(token)) return true;
    const isAddress = token.includes('@') || isIP(token) !== 0;
    return !isAddress && token.split(/[._+-]/).every(isAllowedPart);
  };
  return {
    text: (text) =>
      text.replace(TOKENS, (token, offset: number) => {
        if (isAuthority(text, offset)) return `${placeholderFor(token)}.invalid`;
        return isAllowedToken(token) ? token : placeholderFor(token);
      }),
    whole: placeholderFor,
    replaced: () => numbers.size,
  };
}
