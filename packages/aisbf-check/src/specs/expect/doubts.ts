import { escapeRegExp } from 'es-toolkit';
import { matchEach } from '../../contracts/user-pattern.js';
import { missingField } from '../../engine/missing-fields.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { Json } from '../../model/test-result.js';
import { folded, hasFields, hasItem, isSame, lengthOf, mapTexts, quote, typeNameOf, typeOf } from './values.js';

// A comparison can be false because it was written wrongly. Under `not` it then passes, so these functions say what to write.

function doubtAboutPlainText(expected: Json): string | undefined {
  const looksLikePattern = typeof expected === 'string' && /^\/.+\/g?i$|[\b]|\\[bdsw]|\.[*+]|^\^\w|\w\|\w|\[\w-\w/.test(expected);
  return looksLikePattern ? `${quote(expected)} is compared as plain text; for a regular expression, write matches` : undefined;
}

function doubtAboutFields(values: readonly Json[], expected: Json): string | undefined {
  const maps = values.filter(isJsonObject);
  if (!isJsonObject(expected) || maps.length === 0) return undefined;
  const fields = [...new Set(maps.flatMap(Object.keys))];
  const doubts = Object.entries(expected).map(([name, inner]) => {
    if (!fields.includes(name))
      return `it has ${missingField(name, fields).text}; if that is meant, select that field and write exists: false`;
    const valuesOfField = maps.map((map) => map[name] ?? null);
    return doubtAboutFields(valuesOfField, inner);
  });
  return doubts.find(Boolean);
}

function doubtAboutTypes(value: Json, expected: Json): string {
  const reason = `${typeNameOf(value)} never equals ${typeNameOf(expected)}`;
  if (typeof value === 'object') return `${reason}; to look inside it, write contains`;
  if (isJsonList(expected)) return `${reason}; for a choice, write oneOf`;
  if (isJsonObject(expected)) return `${reason}; check the names of the conditions`;
  return `${reason}; if your application accepts that type, write ${typeNameOf(value)}, ${typeof value === 'string' ? 'in' : 'without'} quotes`;
}

interface Compared {
  readonly value: Json;
  readonly ignoreCase: boolean;
  readonly isNegated: boolean;
  readonly isFreeText?: boolean;
  readonly decoded?: readonly string[];
}

const MAX_ADVISED_PATTERN = 80;
const SPACING = 'only white space differs';
const ZERO_WIDTH = /[\u200b\u2060\ufeff]/g;

const withSingleSpaces = (text: string): string => text.replace(ZERO_WIDTH, '').replace(/\s+/g, ' ');
const tidied = (value: Json): Json => mapTexts(value, (text) => withSingleSpaces(text).trim());

/** @param search returns the match of the pattern in each text */
export function doubtAboutSpacing(texts: readonly string[], search: (texts: readonly string[]) => readonly unknown[]): string | undefined {
  const plain = texts.map((text) =>
    text
      .replace(ZERO_WIDTH, '')
      .replace(/[^\S\r\n\t]/g, ' ')
      .trim(),
  );
  const changed = plain.filter((text, index) => text !== texts[index] && text !== '');
  return changed.length > 0 && search(changed).some(Boolean)
    ? `${SPACING}; write \\s for a space, and \\s* after ^ and before $`
    : undefined;
}

/** A pattern that matches the empty text matches at the start of every text, unless it looks at what follows. */
export function doubtAboutMatch(pattern: string): string | undefined {
  const matchesAll = !/\$|\(\?<?!|\\B/.test(pattern) && matchEach(pattern, [''])[0] !== null;
  return matchesAll ? 'the pattern matches every text, even an empty one; write a part that must be there' : undefined;
}

export function doubtAboutFoundPart(value: Json, part: Json): string | undefined {
  const isInEveryValue = lengthOf(part) === 0 && (isJsonObject(part) || typeof value === 'string');
  return isInEveryValue ? `${quote(part)} is part of everything, so this tests nothing; write the part that is meant` : undefined;
}

function patternWithAnySpacing(candidates: readonly Json[]): string {
  const texts = candidates.map((text) =>
    escapeRegExp(String(tidied(text)))
      .replaceAll(' ', '\\s+')
      .replaceAll("'", "''"),
  );
  return texts.join().length > MAX_ADVISED_PATTERN ? '^\\s*...\\s*$' : `^\\s*(${texts.join('|')})\\s*$`;
}

function hasPartWithOtherSpacing({ value, ignoreCase, decoded = [] }: Compared, part: Json): boolean {
  if (isJsonList(value)) return value.some((item) => hasFields(tidied(item), tidied(part), ignoreCase));
  if (typeof value !== 'string' || typeof part !== 'string') return hasFields(tidied(value), tidied(part), ignoreCase);
  // A space around a part is meant, whereas the last line break comes from a YAML block.
  const text = folded(withSingleSpaces(part.replace(/\n$/, '')), ignoreCase);
  return text.trim() !== '' && [value, ...decoded].some((form) => folded(withSingleSpaces(form), ignoreCase).includes(text));
}

function isPartOf({ value, ignoreCase, isFreeText }: Compared, expected: Json): boolean {
  if (isJsonList(value) && isJsonList(expected)) return expected.some((part) => hasItem(value, part, ignoreCase));
  if (isJsonObject(expected)) return Object.keys(expected).length > 0 && hasFields(value, expected, ignoreCase);
  if (typeof value !== 'string' || typeof expected !== 'string' || expected === '') return false;
  return isFreeText === true && folded(value, ignoreCase).includes(folded(expected, ignoreCase));
}

export function doubtAboutUnequal(compared: Compared, candidates: readonly Json[]): string | undefined {
  const { value, isNegated } = compared;
  const first = candidates.find((candidate) => candidate !== null);
  if (value === null || first === undefined) return undefined;
  if (candidates.every((candidate) => typeOf(candidate) !== typeOf(value))) return doubtAboutTypes(value, first);
  const spaced = candidates.filter((candidate) => isSame(tidied(value), tidied(candidate), compared.ignoreCase));
  if (spaced.length > 0 && typeof value !== 'string') return SPACING;
  if (spaced.length > 0) return `${SPACING}; if your application accepts that, write matches: '${patternWithAnySpacing(candidates)}'`;
  if (!isNegated) return candidates.map(doubtAboutPlainText).find(Boolean);
  if (candidates.some((candidate) => isPartOf(compared, candidate)))
    return '"not" compares the whole value, and a part of it is what the spec forbids; write not: { contains: ... }';
  return candidates.map((candidate) => doubtAboutPlainText(candidate) ?? doubtAboutFields([value], candidate)).find(Boolean);
}

export function doubtAboutAbsentPart(compared: Compared, part: Json): string | undefined {
  const { value } = compared;
  if (hasPartWithOtherSpacing(compared, part))
    return `${SPACING}; if your application accepts that, write matches, with \\s+ between words`;
  if (isJsonList(value) && part !== null) {
    const item = value.find((candidate) => candidate !== null);
    if (item !== undefined && value.every((candidate) => typeOf(candidate) !== typeOf(part)))
      return `an item is ${typeNameOf(item)}, which never equals ${typeNameOf(part)}; select the values to compare, as in data[].id`;
  }
  if (typeof part !== 'string') return doubtAboutFields(isJsonList(value) ? value : [value], part);
  // `gpt-4` beside `gpt-4o` is another name, whereas `openai` or `sk-` is meant as a prefix.
  const prefix = /[\p{L}\d]$/u.test(part) ? `${part}/` : part;
  const hasPrefix = (item: Json): boolean => typeof item === 'string' && item.includes(prefix);
  if (isJsonList(value) && value.some(hasPrefix)) return '"contains" compares whole items of a list; for a part of an item, write matches';
  if (isJsonObject(value) && JSON.stringify(Object.values(value)).includes(part))
    return `"contains" reads only the keys of a map, and ${quote(part)} occurs further inside; search to_string(@), or write exists: false for one key`;
  return doubtAboutPlainText(part);
}
