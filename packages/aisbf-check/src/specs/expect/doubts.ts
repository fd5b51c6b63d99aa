import { missingField } from '../../engine/missing-fields.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { Json } from '../../model/test-result.js';
import { folded, hasFields, quote, typeNameOf, typeOf } from './values.js';

// A comparison can be false because it was written wrongly. Under `not` it then passes, so these functions say what to write.

function doubtAboutPlainText(expected: Json): string | undefined {
  const looksLikePattern = typeof expected === 'string' && /^\/.+\/g?i$|[\b]|\\[bdsw]|\.[*+]|^\^\w|\w\|\w|\[\w-\w/.test(expected);
  return looksLikePattern ? `${quote(expected)} is compared as plain text: for a regular expression, write matches` : undefined;
}

function doubtAboutFields(values: readonly Json[], expected: Json): string | undefined {
  const maps = values.filter(isJsonObject);
  if (!isJsonObject(expected) || maps.length === 0) return undefined;
  const fields = [...new Set(maps.flatMap(Object.keys))];
  const doubts = Object.entries(expected).map(([name, inner]) =>
    fields.includes(name)
      ? doubtAboutFields(
          maps.map((map) => map[name] ?? null),
          inner,
        )
      : `it has ${missingField(name, fields).text}; if that is meant, select that field and write exists: false`,
  );
  return doubts.find(Boolean);
}

function doubtAboutTypes(value: Json, expected: Json): string {
  const reason = `${typeNameOf(value)} never equals ${typeNameOf(expected)}`;
  if (typeof value === 'object') return `${reason}: to look inside it, write contains`;
  if (isJsonList(expected)) return `${reason}: for a choice, write oneOf`;
  if (isJsonObject(expected)) return `${reason}: check the names of the conditions`;
  return `${reason}: write ${typeNameOf(value)}, ${typeof value === 'string' ? 'in' : 'without'} quotes`;
}

interface Compared {
  readonly value: Json;
  readonly ignoreCase: boolean;
  readonly isNegated: boolean;
  readonly isFreeText?: boolean;
}

function isPartOf({ value, ignoreCase, isFreeText }: Compared, expected: Json): boolean {
  if (isJsonList(value) && isJsonList(expected)) return expected.some((part) => value.some((item) => hasFields(item, part, ignoreCase)));
  if (isJsonObject(expected)) return Object.keys(expected).length > 0 && hasFields(value, expected, ignoreCase);
  if (typeof value !== 'string' || typeof expected !== 'string' || expected === '') return false;
  return isFreeText === true && folded(value, ignoreCase).includes(folded(expected, ignoreCase));
}

export function doubtAboutUnequal(compared: Compared, candidates: readonly Json[]): string | undefined {
  const { value, isNegated } = compared;
  const first = candidates.find((candidate) => candidate !== null);
  if (value === null || first === undefined) return undefined;
  if (candidates.every((candidate) => typeOf(candidate) !== typeOf(value))) return doubtAboutTypes(value, first);
  if (isNegated && candidates.some((candidate) => isPartOf(compared, candidate)))
    return 'not compares the whole value, and a part of it is what the spec forbids: write not: { contains: ... }';
  return candidates
    .map((candidate) => doubtAboutPlainText(candidate) ?? (isNegated ? doubtAboutFields([value], candidate) : undefined))
    .find(Boolean);
}

export function doubtAboutAbsentPart(value: Json, part: Json): string | undefined {
  if (isJsonList(value) && part !== null) {
    const item = value.find((candidate) => candidate !== null);
    if (item !== undefined && value.every((candidate) => typeOf(candidate) !== typeOf(part)))
      return `an item is ${typeNameOf(item)}, which never equals ${typeNameOf(part)}: select the values to compare, as in data[].id`;
  }
  if (typeof part !== 'string') return doubtAboutFields(isJsonList(value) ? value : [value], part);
  // `gpt-4` beside `gpt-4o` is another name, whereas `openai` or `sk-` is meant as a prefix.
  const prefix = /[\p{L}\d]$/u.test(part) ? `${part}/` : part;
  if (isJsonList(value) && value.some((item) => typeof item === 'string' && item.includes(prefix)))
    return 'contains compares whole items of a list: for a part of an item, write matches';
  if (isJsonObject(value) && JSON.stringify(Object.values(value)).includes(part))
    return `contains reads only the keys of a map, and ${quote(part)} occurs further inside: search to_string(@), or write exists: false for one key`;
  return doubtAboutPlainText(part);
}
