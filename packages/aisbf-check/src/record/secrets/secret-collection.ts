import { QUOTE, readQuotedText } from './quoted-text.js';
import { isSecretValue, type Secrecy } from './secret-names.js';
import { matchFrom, type Span } from './span.js';

/**
 * The values of these fields are never redacted, because checks read them. For example, a provider may be called `github-token`. That name
 * suggests a secret, but the provider's `endpoint` and `status` must stay readable.
 */
const DESCRIPTIVE_FIELDS = new Set([
  'id',
  'name',
  'type',
  'endpoint',
  'source',
  'description',
  'status',
  'detail',
  'error',
  'message',
  'model_name',
  'model_id',
  'provider_id',
  'fallback',
  'selection_model',
  'provider',
  'model',
]);

/** Matches the start of a collection: `[` or `{`, optional white space or `\n` escapes, and then a quote or another opening bracket. */
const OPENING = new RegExp(String.raw`[[{](?:\s|\\{1,8}n){0,200}(?:[[{]|${QUOTE})`, 'y');
const BRACKET_OR_QUOTE = new RegExp(String.raw`[[\]{}]|${QUOTE}`, 'g');
const COLON = /\s{0,8}:/y;

/**
 * Finds the secrets in a list or an object under a key-like name, such as `"api_keys": ["a", "b"]`.
 *
 * @param quote the quote around the collection's strings; any other quote belongs to an enclosing string and ends the search
 * @param secrecy whether the collection's name certainly or only possibly means a secret
 * @returns undefined if no such collection begins at `start`
 */
export function findInCollection(
  text: string,
  start: number,
  quote: string,
  secrecy: Secrecy,
): { readonly secrets: Span[]; readonly end: number } | undefined {
  if (matchFrom(OPENING, text, start) === null) return undefined;
  const secrets: Span[] = [];
  let depth = 0;
  let fieldName = '';
  let position = start;
  do {
    const match = matchFrom(BRACKET_OR_QUOTE, text, position);
    if (match === null) return { secrets, end: text.length };
    const [found] = match;
    position = match.index + found.length;
    if ('[{]}'.includes(found)) {
      depth += '[{'.includes(found) ? 1 : -1;
      fieldName = '';
      continue;
    }
    const endsEnclosingString = found !== quote;
    if (endsEnclosingString) break;
    const quoted = readQuotedText(text, position, quote);
    const content = text.slice(quoted.start, quoted.end);
    position = quoted.end + (quoted.isClosed ? quote.length : 0);
    const isFieldName = quoted.isClosed && matchFrom(COLON, text, position) !== null;
    if (isFieldName) fieldName = content;
    else if (!DESCRIPTIVE_FIELDS.has(fieldName) && isSecretValue(secrecy, content)) secrets.push(quoted);
    if (!quoted.isClosed) break;
  } while (depth > 0);
  return { secrets, end: position };
}
