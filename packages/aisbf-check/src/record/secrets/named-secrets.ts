import { omit } from 'es-toolkit';
import { QUOTE, readQuotedText } from './quoted-text.js';
import { findInCollection } from './secret-collection.js';
import { isHarmless, isSecretNumber, isSecretValue, looksGenerated, SECRET_WORDS, type Secrecy, secrecyOf } from './secret-names.js';
import { END_OF_CACHED_ENDPOINT, ENDING_ESCAPE, indexFrom, matchFrom, PLACEHOLDER, type Span } from './span.js';

/*
 * Finds secrets by the name that precedes them, as in `"api_key": "X"` or `?token=X`. The search has 3 steps: find a word such as "key",
 * extend it to the whole name, and read the value after the name. The text may be JSON inside JSON, so many patterns allow backslashes.
 */

/** Names that mean a secret only in a query: the signature of Azure Storage and the key of Azure Functions. */
const QUERY_NAMES = 'sig|code';
const IS_QUERY_NAME = new RegExp(`^(?:${QUERY_NAMES})$`, 'i');

/** Matches a word that may be part of a secret's name. The query names count only before `=`, which is `%3d` when encoded. */
export const PART_OF_NAME = new RegExp(`${SECRET_WORDS}|(?:${QUERY_NAMES})(?==|%3d)`, 'gi');
const MAX_NAME_LENGTH = 80;
/** Looks backwards from the current position, and captures the part of the name before that position. */
const START_OF_NAME = new RegExp(String.raw`(?<=([\w-]{0,${MAX_NAME_LENGTH}}))`, 'y');
const END_OF_NAME = /[^\w-]/g;
/** Matches the `n` of `\n`, the `u0026` of `\u0026` or the `26` of `%26`. These characters are not part of a name that follows. */
const REST_OF_ESCAPE = /(?<=\\)(?:u[\da-f]{4}|[nrt])|(?<=%)[\da-f]{2}/iy;
/** Matches after the `?`, `&` or `#` that introduces a URL parameter, also if that character is escaped. */
const IN_QUERY = /(?<=[?&#]|&amp;|\\u0026|%3f|%26)/iy;

/** In a form or a list of name-value pairs, the word `value` follows the quoted name: `name="token" value="X"`. */
const VALUE_LABEL = `(?<=["';]),? ?${QUOTE}?[vV]alue${QUOTE}?`;
/** `=>`, `:` or `=`. The last two may be percent-encoded. */
const SIGN = '(?:=>|[:=]|%3[aAdD])';
/** White space, an escaped line break or a percent-encoded space. */
const SPACE = String.raw`(?:\s|\\{1,8}n|%20)`;
/** Matches the text between a name and its value, such as `": ` or `=`. */
const ASSIGNMENT = new RegExp(String.raw`(?<nameQuote>${QUOTE})?(?:${VALUE_LABEL})?(?<sign>[ \t]{0,8}${SIGN}${SPACE}{0,40})`, 'y');
/** Matches before a name that begins a tuple, or a list within a list, as raw headers do: `[["x-api-key", "X"]]`. */
const START_OF_PAIR = new RegExp(String.raw`(?<=(?:\(|(?:\[|\],)${SPACE}{0,40}\[)${SPACE}{0,40}b?${QUOTE})`, 'y');
const COMMA_OF_PAIR = new RegExp(`(${QUOTE}),${SPACE}{0,40}`, 'y');
/** Matches after the name of an XML element that holds only one word. */
const ELEMENT_WITH_WORD = />(?=[^\s<>]{1,400}<\\{0,8}\/)/y;
const WHOLE_NUMBER = /\d+(?![\w.])/y;
/** Sentences that quote a credential: `Bearer X`, `Incorrect API key provided: X`. */
const SENTENCE = /(?<=bearer|api[ _-]?key)(?: provided:| is)? /iy;
/** Python prints a `b` before the quote of a byte string. */
const OPENING_QUOTE = new RegExp(`b?(${QUOTE})`, 'y');
/** Matches what follows the end of a string. In `"missing token: ",` the quote after the name closes a string and opens no value. */
const AFTER_STRING = /\s{0,40}(?:[,:}\]]|$)|\\{0,15}"/y;
/** The scheme of an Authorization header, which precedes the secret. */
const SCHEME = /(?:bearer|basic|token)(?: |%20)/iy;
/** Matches values to skip. URLs are searched for credentials separately, and a placeholder is already redacted. */
const NOT_A_VALUE = new RegExp(String.raw`[a-z]{1,16}:\\{0,8}/|${PLACEHOLDER}`, 'iy');

/** An unquoted value ends at white space, a quote, an angle bracket, `&` (or `%26`), an escape, or the next part of a cache key. */
const VALUE_ENDS = String.raw`[\s"'<>&]|%26|${ENDING_ESCAPE}|${END_OF_CACHED_ENDPOINT}`;
const END_OF_QUERY_VALUE = new RegExp(`#|${VALUE_ENDS}`, 'g');
const END_OF_VALUE = new RegExp(`[,;(]|${VALUE_ENDS}`, 'g');
const TRAILING_PUNCTUATION = '.,;:)]}';
const MIN_PASSWORD_LENGTH = 6;

interface Field {
  readonly name: string;
  readonly secrecy: Secrecy;
  /** `"api_key": X` is data, `api_key=X` an assignment, `?key=X` a query and `invalid token: X` prose. */
  readonly syntax: 'data' | 'assignment' | 'query' | 'prose';
  readonly nameQuote: string | undefined;
  readonly valueStart: number;
}

function nameAround(text: string, index: number): Span {
  const lengthBeforeIndex = matchFrom(START_OF_NAME, text, index)?.[1]?.length ?? 0;
  const start = index - lengthBeforeIndex;
  const escapeLength = matchFrom(REST_OF_ESCAPE, text, start)?.[0].length ?? 0;
  return { start: Math.min(start + escapeLength, index), end: indexFrom(END_OF_NAME, text, index) };
}

/** Recognises a field that has no `:` or `=` between its name and its value. */
function fieldWithoutSign(text: string, { start, end }: Span): Field | undefined {
  const name = text.slice(start, end);
  const field = { name, secrecy: secrecyOf(name), nameQuote: undefined, valueStart: end + 1 };
  const comma = matchFrom(COMMA_OF_PAIR, text, end);
  if (comma !== null && matchFrom(START_OF_PAIR, text, start) !== null)
    return { ...field, syntax: 'data', nameQuote: comma[1], valueStart: end + comma[0].length };
  if (text[start - 1] === '<' && matchFrom(ELEMENT_WITH_WORD, text, end) !== null) return { ...field, syntax: 'assignment' };
  const sentence = matchFrom(SENTENCE, text, end)?.[0];
  if (sentence !== undefined) return { ...field, secrecy: 'possible', syntax: 'prose', valueStart: end + sentence.length };
  const isOption = name.startsWith('--') && text[end] === ' ' && field.secrecy !== 'none';
  return isOption ? { ...field, secrecy: 'possible', syntax: 'prose' } : undefined;
}

function fieldAt(text: string, { start, end }: Span): Field | undefined {
  if (end - start > MAX_NAME_LENGTH) return undefined;
  const name = text.slice(start, end);
  const assignment = matchFrom(ASSIGNMENT, text, end);
  if (assignment === null) return fieldWithoutSign(text, { start, end });
  const { nameQuote, sign = '' } = assignment.groups ?? {};
  const field = { name, secrecy: secrecyOf(name), nameQuote, valueStart: end + assignment[0].length };
  if (nameQuote !== undefined) return { ...field, syntax: 'data' };
  const isBareEqualsSign = /^(?:=|%3d)$/i.test(sign);
  if (isBareEqualsSign) {
    if (matchFrom(IN_QUERY, text, start) === null) return { ...field, syntax: 'assignment' };
    // In a query, even a doubtful name such as `key` counts as a secret.
    const isSecretName = field.secrecy !== 'none' || IS_QUERY_NAME.test(name);
    return { ...field, syntax: 'query', secrecy: isSecretName ? 'secret' : 'none' };
  }
  // `a:token:b` is a Redis key, and `a/token:7b` a model.
  const isPartOfId = sign === ':' && /[:/]/.test(text.charAt(start - 1));
  return isPartOfId ? undefined : { ...field, syntax: 'prose' };
}

/** Prose has stricter rules, because checks must still read texts such as `token: expired`. */
function isSecretIn({ name, secrecy, syntax }: Field, value: string): boolean {
  if (syntax !== 'prose') return isSecretValue(secrecy, value);
  if (isHarmless(value)) return false;
  const isEnglishWord = /^(?:token|secret|credential|cookie|authorization|pass)s?$/i.test(name);
  if (secrecy === 'possible' || isEnglishWord) return looksGenerated(value);
  const isPlainWord = /^[A-Z]?[a-z]{1,15}$/.test(value);
  return value.length >= MIN_PASSWORD_LENGTH && !isPlainWord;
}

function unquotedValue(text: string, start: number, { syntax }: Field): Span {
  let end = indexFrom(syntax === 'query' ? END_OF_QUERY_VALUE : END_OF_VALUE, text, start);
  while (end > start && TRAILING_PUNCTUATION.includes(text.charAt(end - 1))) end--;
  return { start, end };
}

function readValue(text: string, field: Field): (Span & { readonly isSecret: boolean }) | undefined {
  const { syntax, nameQuote, valueStart } = field;
  const opening = matchFrom(OPENING_QUOTE, text, valueStart);
  if (opening !== null) {
    const [whole, quote = ''] = opening;
    const start = valueStart + whole.length;
    const closesEnclosingString = quote !== nameQuote && matchFrom(AFTER_STRING, text, start) !== null;
    if (closesEnclosingString) return undefined;
    const { end } = readQuotedText(text, start, quote);
    return { start, end, isSecret: isSecretIn(field, text.slice(start, end)) };
  }
  if (syntax === 'data') {
    const digits = matchFrom(WHOLE_NUMBER, text, valueStart)?.[0] ?? '';
    return { start: valueStart, end: valueStart + digits.length, quote: nameQuote ?? '', isSecret: isSecretNumber(field.secrecy, digits) };
  }
  const scheme = matchFrom(SCHEME, text, valueStart)?.[0] ?? '';
  if (matchFrom(NOT_A_VALUE, text, valueStart + scheme.length) !== null) return undefined;
  const { start, end } = unquotedValue(text, valueStart + scheme.length, field);
  return { start, end, isSecret: isSecretIn(field, text.slice(start, end)) };
}

/**
 * Finds the values of key-like fields and query parameters. It reads text, not parsed JSON, so it also finds them in event streams, in
 * truncated bodies, and in JSON or Python dictionaries that an error message quotes. Replacing what it finds leaves JSON valid.
 */
export function findNamedSecrets(text: string): Span[] {
  const spans: Span[] = [];
  let endOfCollection = 0;
  let position = 0;
  for (let match = matchFrom(PART_OF_NAME, text, position); match !== null; match = matchFrom(PART_OF_NAME, text, position)) {
    const name = nameAround(text, match.index);
    position = name.end;
    const field = fieldAt(text, name);
    if (field === undefined || field.secrecy === 'none') continue;
    const isInSearchedCollection = position < endOfCollection;
    if (field.syntax !== 'query' && !isInSearchedCollection) {
      // After an unquoted name, the strings are assumed to have single quotes, as Python prints them.
      const quote = field.nameQuote ?? "'";
      const collection = findInCollection(text, field.valueStart, quote, field.secrecy);
      for (const span of collection?.secrets ?? []) spans.push(span);
      endOfCollection = collection?.end ?? endOfCollection;
      if (collection !== undefined) continue;
    }
    const value = readValue(text, field);
    if (value?.isSecret !== true) continue;
    spans.push(omit(value, ['isSecret']));
    position = value.end;
  }
  return spans;
}
