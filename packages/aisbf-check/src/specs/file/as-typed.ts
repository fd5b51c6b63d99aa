import type { Field } from './field.js';

// YAML changes some texts without quotes. A spec that then tests less than what was typed would pass in silence.

/** A comment usually begins with a space and a word. `#4711`, `#ff0000` and `# 4711` rather continue a text. */
const CUT_AT_HASH = /^ #([^\s#]| \d+$)/;
/** JSON has no such number, so it is rather a code or a telephone number. */
const NOT_A_JSON_NUMBER = /^(-?0[\dxo]|\+)/;

function warnOfLostPart(field: Field): void {
  const plain = typeof field.value === 'string' || field.value === null ? field.plain : undefined;
  if (plain === undefined || (field.value === null && plain.text !== '')) return;
  if (CUT_AT_HASH.test(plain.restOfLine))
    field.warnAsUnclear('YAML cuts this text at the #; put the whole text in quotes, or write two spaces before a comment');
  else if (plain.tag?.startsWith('!')) field.warnAsUnclear('YAML drops a first word that begins with !; put the whole text in quotes');
}

/** In `{ content: Hi, how are you }`, YAML reads the words after the comma as a key without a value. */
function warnOfCutAtComma(map: Field): void {
  for (const [index, key] of map.keys.entries()) {
    const field = map.get(key);
    if (index > 0 && field.value === null && field.plain === undefined && field.isWrittenHere)
      field.warnAsUnclear('inside { }, YAML ends a text at a comma, and reads this as a key; put the whole text in quotes');
  }
}

/** A YAML block (`|` or `>`) keeps its last line break, and `|` also those between alternatives. A typed `\n` is meant. */
export function warnOfLineBreak(field: Field, pattern: string): void {
  if (!/\S\s*\n$|\|\n|\n\|/.test(pattern) || field.location.text.includes('\\n')) return;
  field.warnAsUnclear(
    'the YAML block puts a line break into this pattern, so it matches only a text with that line break. Write the pattern on one line, in single quotes',
  );
}

function leavesOf(field: Field): readonly Field[] {
  if (Array.isArray(field.value)) return field.items.flatMap(leavesOf);
  return field.keys.length === 0 ? [field] : field.keys.flatMap((key) => leavesOf(field.get(key)));
}

/** Warns of each text at or below a field that YAML has shortened. */
export function warnOfCutTexts(field: Field): void {
  if (!field.exists) return;
  warnOfLostPart(field);
  warnOfCutAtComma(field);
  const children = Array.isArray(field.value) ? field.items : field.keys.map((key) => field.get(key));
  for (const child of children) warnOfCutTexts(child);
}

/**
 * Warns of each number at or below a field that YAML has changed, where both a number and a text may be meant.
 * @param mayBePartOfText true also reports `1.10`, which is the right number but the wrong text
 */
export function warnOfChangedNumbers(field: Field, mayBePartOfText = false): void {
  for (const leaf of leavesOf(field)) {
    if (typeof leaf.value !== 'number') continue;
    const { value, asTyped: typed } = leaf;
    if (typeof typed !== 'string' || typed === String(value)) continue;
    const losesDigits = /^-?\d+$/.test(typed) && !Number.isSafeInteger(value);
    if (mayBePartOfText || losesDigits || NOT_A_JSON_NUMBER.test(typed))
      leaf.warnAsUnclear(`YAML reads ${typed} as the number ${value}; for a text, write '${typed}'`);
  }
}
