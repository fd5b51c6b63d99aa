/*
 * Detects and repairs the look-alike characters that word processors, chat tools and web pages put into YAML. Users cannot see the
 * difference, so error messages must name them.
 */

/** Spaces that YAML does not treat as white space (https://yaml.org/spec/1.2.2/#white-space-characters). */
const OTHER_SPACE = '\\u00a0\\u1680\\u2000-\\u200a\\u202f\\u205f\\u3000';
const SPACES = new RegExp(`[ ${OTHER_SPACE}]+`, 'g');

/**
 * A `replace` callback that turns special spaces into plain spaces where they matter to YAML: at the ends of a line and beside
 * punctuation. Special spaces elsewhere are kept, because they may be intended.
 */
function plainIfStructural(spaces: string, offset: number, text: string): string {
  const before = text[offset - 1] ?? '\n';
  const after = text[offset + spaces.length] ?? '\n';
  const isStructural = '\r\n:,{[-'.includes(before) || '\r\n}]#'.includes(after);
  return isStructural ? ' '.repeat(spaces.length) : spaces;
}

/** Soft hyphens, zero-width spaces and direction marks. */
const ALWAYS_REMOVED = /[\u00ad\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/;
/** Some scripts and emoji need the zero-width joiners, so a joiner is removed only beside ASCII or at either end of a line. */
const JOINER_AFTER_ASCII = /(?<=^|[ -~])(\u200c|\u200d)/;
const JOINER_BEFORE_ASCII = /(\u200c|\u200d)(?=$|[ -~])/;
const INVISIBLE = new RegExp(`${ALWAYS_REMOVED.source}|${JOINER_AFTER_ASCII.source}|${JOINER_BEFORE_ASCII.source}`, 'gm');

export const withoutInvisible = (text: string): string => text.replace(INVISIBLE, '');

/** Matches a text within a Markdown fence. Group 1 is the white space before the fence, and group 2 is the content. */
const FENCED = /^(\s*)(?:```|~~~).*(\r?\n[\s\S]*\n) *(?:```|~~~)\s*$/;
const EMPTY_LAST_DOCUMENT = /\n---\s*$/;

export const asPlainYaml = (text: string): string =>
  withoutInvisible(text)
    .replace(/\r(?!\n)/g, '\n')
    .replace(SPACES, plainIfStructural)
    .replace(FENCED, '$1$2')
    .replace(EMPTY_LAST_DOCUMENT, '\n');

const TYPOGRAPHIC_QUOTES = '\\u2018-\\u201f\\u00ab\\u00bb\\u2039\\u203a';
const NO_TYPOGRAPHIC_QUOTES = `[^${TYPOGRAPHIC_QUOTES}]*`;
const OPENED_AND_CLOSED = `^[${TYPOGRAPHIC_QUOTES}]${NO_TYPOGRAPHIC_QUOTES}[${TYPOGRAPHIC_QUOTES}"']$`;
const ONLY_OPENED = `^[“„]${NO_TYPOGRAPHIC_QUOTES}$`;
const ONLY_CLOSED = `^${NO_TYPOGRAPHIC_QUOTES}”$`;
const IN_TYPOGRAPHIC_QUOTES = new RegExp(`${OPENED_AND_CLOSED}|${ONLY_OPENED}|${ONLY_CLOSED}`);
/** Has one group for each kind of quotes: double, single and typographic. The 2 groups that do not match stay empty. */
const IN_ANY_QUOTES = new RegExp(`^(?:"(.*)"|'(.*)'|[${TYPOGRAPHIC_QUOTES}](.*)[${TYPOGRAPHIC_QUOTES}])$`, 's');

export const unquoted = (text: string): string => text.replace(IN_ANY_QUOTES, '$1$2$3');

/** YAML would treat the quotes as part of the value. */
export const isInTypographicQuotes = (text: string): boolean => IN_TYPOGRAPHIC_QUOTES.test(text);

export const TYPOGRAPHIC_QUOTES_MESSAGE = 'typographic quotes (“ ”) become part of the value; use straight ones (")';

export const UNQUOTED_VARIABLE_MESSAGE = 'YAML reads these braces as a map; put the whole value with its {{variable}} in quotes';

export const TAB_INDENT_MESSAGE = 'indented with a tab; use spaces';
export const TYPOGRAPHIC_DASH_MESSAGE = 'a typographic dash or bullet does not begin a list item; write a hyphen (-)';

interface TypingMistake {
  /** Counted from 1. */
  readonly column: number;
  readonly message: string;
}

const TYPOGRAPHIC_VALUE_START = new RegExp(`(?:[:,{[-]\\s+|[{[])[${TYPOGRAPHIC_QUOTES}]`);
/** Matches `key:value` without a space. It does not match a list item, where `rotation:chat` is a valid text. */
const MISSING_SPACE = /^\s*[A-Za-z]\w*:(?=[^\s/])/;
const IN_STRAIGHT_QUOTES = /"[^"]*"?|'[^']*'?/g;
const VARIABLE = /\{\{ *\w+ *\}\}/;
const FENCE = /^\s*```/;
const TYPOGRAPHIC_LIST_MARKER = /^\s*[\u2010-\u2015\u2022\u2212]\s/;
/** Matches a key that is followed by `=` or by a full-width colon. */
const WRONG_SEPARATOR = /^\s*\w+\s*[=\uff1a]/;

export function findTypingMistake(line: string): TypingMistake | undefined {
  if (FENCE.test(line)) return { column: 1, message: 'a Markdown fence is not YAML; remove this line' };
  if (/^ *\t/.test(line)) return { column: 1, message: TAB_INDENT_MESSAGE };
  if (TYPOGRAPHIC_LIST_MARKER.test(line)) return { column: line.search(/\S/) + 1, message: TYPOGRAPHIC_DASH_MESSAGE };
  if (WRONG_SEPARATOR.test(line))
    return { column: line.search(/[=\uff1a]/) + 1, message: 'write key: value, with a plain colon and a space' };
  const quoteMatch = TYPOGRAPHIC_VALUE_START.exec(line);
  if (quoteMatch !== null) return { column: quoteMatch.index + quoteMatch[0].length, message: TYPOGRAPHIC_QUOTES_MESSAGE };
  const withQuotedTextBlanked = line.replace(IN_STRAIGHT_QUOTES, (quoted) => ' '.repeat(quoted.length));
  const variableIndex = withQuotedTextBlanked.search(VARIABLE);
  if (variableIndex >= 0) return { column: variableIndex + 1, message: UNQUOTED_VARIABLE_MESSAGE };
  const missingSpace = MISSING_SPACE.exec(line);
  return missingSpace === null ? undefined : { column: missingSpace[0].length, message: 'a space is missing after this colon' };
}
