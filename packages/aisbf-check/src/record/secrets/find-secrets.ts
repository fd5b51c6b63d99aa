import { findNamedSecrets, PART_OF_NAME } from './named-secrets.js';
import { indexFrom, matchFrom, type Span } from './span.js';
import { BEFORE_AUTHORITY, findUrlCredentials } from './url-credentials.js';

/** The prefixes of the API keys of well-known providers, and of a JSON Web Token. */
const KEY_PREFIX = /(?:sk-|xai-|pplx-|nvapi-|gsk_|hf_|gh[pousr]_|github_pat_|AIza|eyJ[\w-]{8,200}\.eyJ)/g;
const START_OF_WORD = /\b|(?<=\\n)/y;
const END_OF_KEY = /[^\w.-]|\.(?![\w-])/g;
/** Ids such as `xai-grok-4-fast` begin like keys, but have no long run of random characters. */
const RANDOM_PART = /[a-zA-Z\d]{20}|^AIza.{35}/;

/** Finds keys that are recognisable without a name. */
function findKnownKeys(text: string): Span[] {
  const spans: Span[] = [];
  for (let match = matchFrom(KEY_PREFIX, text, 0); match !== null; ) {
    const start = match.index;
    const end = matchFrom(START_OF_WORD, text, start) === null ? start + 1 : indexFrom(END_OF_KEY, text, start);
    if (RANDOM_PART.test(text.slice(start, end))) spans.push({ start, end });
    match = matchFrom(KEY_PREFIX, text, end);
  }
  return spans;
}

/** Most texts contain no candidate for any of the three searches, and one combined search shows that faster. */
const ANY_START = new RegExp([BEFORE_AUTHORITY, PART_OF_NAME, KEY_PREFIX].map(({ source }) => source).join('|'), 'i');

/** Finds secrets by their format and by the names of their fields, in linear time. The spans are sorted and do not overlap. */
export function findSecrets(text: string): readonly Span[] {
  if (!ANY_START.test(text)) return [];
  const found = findUrlCredentials(text).concat(findNamedSecrets(text), findKnownKeys(text));
  const merged: Span[] = [];
  for (const span of found.sort((a, b) => a.start - b.start)) {
    const last = merged.at(-1);
    if (last === undefined || span.start >= last.end) merged.push(span);
    else merged[merged.length - 1] = { start: last.start, end: Math.max(last.end, span.end) };
  }
  return merged;
}
