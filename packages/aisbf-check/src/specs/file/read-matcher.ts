import { compile } from '@jmespath-community/jmespath';
import { omitBy, pickBy } from 'es-toolkit';
import { z } from 'zod';
import { patternSource } from '../../contracts/user-pattern.js';
import { didYouMean } from '../../model/did-you-mean.js';
import { isMap } from '../../model/json-value.js';
import { messageOf } from '../../model/message-of.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { JsonType, Matcher } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { warnOfChangedNumbers, warnOfCutTexts, warnOfLineBreak } from './as-typed.js';
import type { Field } from './field.js';
import { adviceForGuessedCondition } from './key-advice.js';
import { conditionsSchema } from './spec-schema.js';
import { withVariablePlaceholders } from './variables.js';

const CONDITIONS = Object.keys(conditionsSchema.shape);

/** Patterns for the conditions of other test tools, such as `$gt`, `startsWith` or `toEqual`. They are reported as unknown conditions. */
const FOREIGN_CONDITIONS = [
  /^\$\w+$/,
  /^(eq|ne|neq|[gl]te?|[gl]e|in|between)$/,
  /^((greater|less)\w*|at(least|most)|(min|max)(imum|length|items))$/,
  /^((starts|ends)_?with|regexp?|pattern|includes?)$/,
  /^(is([A-Z]\w*)?|exists?|ignore_?case|case_?(in)?sensitive|empty|(any|all)of)$/,
  /^not_?(empty|null)$/,
  /^to(be|equal|have|contain|match)\w*$/,
];

const isForeignCondition = (key: string): boolean => FOREIGN_CONDITIONS.some((pattern) => pattern.test(key));

/** Returns `Contains` for `notContains`, and the like for other ways to deny a word. */
export const deniedWord = (key: string): string | undefined =>
  /^(?:(?:does_?|must_?|is_?)[Nn]ot|not|doesnt|never|no|!)[-_ ]?(.+)$/.exec(key)?.[1];

/** Ordinary fields, such as `lists`, resemble `exists`. */
const DISTINCTIVE_CONDITIONS = CONDITIONS.filter((name) => name !== 'exists');

/** Returns the condition that a key such as `notContains` denies. The nearest known key would mean the opposite. */
function deniedCondition(key: string): string | undefined {
  if (/^\$?(ne|neq)$/.test(key)) return 'equals';
  if (/^(\$?nin|not_?in|none_?of)$/i.test(key)) return 'oneOf';
  if (/^(exclude|lack)s?$/.test(key)) return 'contains';
  const denied = deniedWord(key)?.replace(/^include/i, 'contain');
  return denied === undefined ? undefined : CONDITIONS.find((name) => name.length > 4 && didYouMean(denied, [name]) !== '');
}

const KEY_FOR_FIELDS = new Map([
  ['body', 'json'],
  ['content', 'contentJson'],
]);

function adviceForCondition(key: string, parentKey: string): string {
  const denied = deniedCondition(key);
  if (denied !== undefined) return `; write not: { ${denied}: ... }`;
  const limit = /^(min|max)_?(length|items)$/i.exec(key)?.[1];
  if (limit !== undefined) return `; write length: { ${limit}: ... }`;
  const advice = adviceForGuessedCondition(key);
  if (advice !== undefined) return `; ${advice}`;
  const forFields =
    KEY_FOR_FIELDS.has(parentKey) && !isForeignCondition(key)
      ? `. For the fields of JSON, write ${KEY_FOR_FIELDS.get(parentKey)} under expect`
      : '';
  return didYouMean(key, CONDITIONS) || `; use one of ${CONDITIONS.join(', ')}${forFields}`;
}

const looksLikeCondition = (key: string): boolean =>
  didYouMean(key, DISTINCTIVE_CONDITIONS) !== '' ||
  (/not/i.test(key) && deniedCondition(key) !== undefined) ||
  isForeignCondition(key) ||
  isForeignCondition(key.toLowerCase());

const anyJsonSchema = z.json();
export function checkExpression(expression: string, report: (message: string) => void): void {
  // A `{{variable}}` may stand for a name or for an index, so the placeholders `x` and `0` are both tried. One of them must compile.
  const errors = ['x', '0'].map((placeholder) => {
    try {
      compile(withVariablePlaceholders(expression, placeholder));
      return undefined;
    } catch (error) {
      return messageOf(error);
    }
  });
  const compiles = errors.includes(undefined);
  if (!compiles) report(`invalid JMESPath expression: ${errors[0]}`);
}

export function checkPattern(field: Field, pattern: string): void {
  warnOfLineBreak(field, pattern);
  try {
    new RegExp(patternSource(withVariablePlaceholders(pattern)));
  } catch (error) {
    // The engine's message repeats the pattern before the last colon. Only the cause after that colon is kept.
    const cause = messageOf(error).replace(/^.*: /s, '');
    const reason = pattern.startsWith('(?i)')
      ? 'JavaScript has no (?i); write [Pp]aris for either case, or ignoreCase: true in a matcher'
      : cause;
    field.fail(`invalid regular expression: ${reason}`);
  }
}

/** A text is compared with what was typed: `content: 007` expects "007". Any other value keeps its type. */
function readOperand(field: Field, valueType: JsonType | undefined, mayBePartOfText = false): Json {
  warnOfCutTexts(field);
  if (valueType === 'string' && !isMap(field.value)) return anyJsonSchema.safeParse(field.asTyped).data ?? null;
  warnOfChangedNumbers(field, mayBePartOfText);
  return anyJsonSchema.safeParse(field.value).data ?? null;
}

/** With a known `valueType`, a map is always read as conditions. Otherwise it is a plain value, unless a key looks like a condition. */
export function readMatcher(field: Field, valueType?: JsonType): Matcher {
  const isConditions = isMap(field.value) && (valueType !== undefined || field.keys.some(looksLikeCondition));
  if (!isConditions) return { equals: field.read(anyJsonSchema) === undefined ? null : readOperand(field, valueType) };
  if (field.keys.every((key) => key === 'ignoreCase'))
    field.fail(`needs one of the conditions ${CONDITIONS.filter((name) => name !== 'ignoreCase').join(', ')}`);
  const unknownKeys = field.keys.filter((key) => !CONDITIONS.includes(key));
  const escapeHint = valueType === undefined ? '. To compare with a map, write { equals: MAP }' : '';
  for (const key of unknownKeys)
    field.get(key).failKey(`unknown condition${adviceForCondition(key, String(field.path.at(-1)))}${escapeHint}`);
  if (unknownKeys.length > 0) return {};

  // `length` and `not` hold nested matchers, which are read from their own fields below.
  const { length: _length, not: _not, type, ...simpleConditions } = field.readValidKeys(conditionsSchema) ?? {};
  const { equals, contains, oneOf, matches, min = -Infinity, max = Infinity } = simpleConditions;
  if (matches !== undefined) checkPattern(field.get('matches'), matches);
  warnOfCutTexts(field.get('matches'));
  if (min > max) field.get('min').fail('is greater than max, so no value can pass');
  const [length, not] = [field.get('length'), field.get('not')];
  return {
    ...simpleConditions,
    ...(equals !== undefined && { equals: readOperand(field.get('equals'), valueType) }),
    ...(contains !== undefined && {
      contains: readOperand(field.get('contains'), valueType, valueType === undefined && !isMap(contains)),
    }),
    ...(oneOf !== undefined && { oneOf: field.get('oneOf').items.map((item) => readOperand(item, valueType)) }),
    // YAML reads `type: null` as null, not as the word.
    ...(type === undefined ? {} : { type: type ?? 'null' }),
    ...(length.exists ? { length: readMatcher(length, 'number') } : {}),
    ...(not.exists ? { not: readMatcher(not, valueType) } : {}),
  };
}

/** Reads a matcher for a header, body or completion. */
export function readTextMatcher(field: Field): Matcher {
  if (Array.isArray(field.value)) field.fail('a text never equals a list; write { oneOf: [...] }');
  return readMatcher(field, 'string');
}

/** Moves the numeric conditions under `length`. For example, `{ min: 1 }` becomes `{ length: { min: 1 } }`. */
function moveNumbersToLength({ min, max, not, ...conditions }: Matcher): Matcher {
  const { equals, oneOf, ...otherConditions } = conditions;
  // Rows and keys are never numbers, so a number can only be their count.
  const isCount = (value: unknown): boolean =>
    typeof value === 'number' || (Array.isArray(value) && value.length > 0 && value.every(isCount));
  const values = omitUndefined({ equals, oneOf });
  const lengthConditions = { ...pickBy(values, isCount), ...omitUndefined({ min, max }) };
  const hasLengthConditions = Object.keys(lengthConditions).length > 0;
  const length = hasLengthConditions ? { ...conditions.length, ...lengthConditions } : undefined;
  const unmovedConditions = { ...otherConditions, ...omitBy(values, isCount) };
  const convertedNot = not === undefined ? undefined : moveNumbersToLength(not);
  return { ...unmovedConditions, ...omitUndefined({ length, not: convertedNot }) };
}

/** Reads a matcher for a list of SQL rows or Redis keys. A plain number, `min` and `max` become conditions on the length of that list. */
export function readListMatcher(field: Field): Matcher {
  return moveNumbersToLength(readMatcher(field, 'array'));
}

export function readExpressionMatchers(
  field: Field,
): readonly { readonly expression: string; readonly matcher: Matcher; readonly field: Field }[] {
  return field.keys.map((expression) => {
    const entry = field.get(expression);
    checkExpression(expression, (message) => entry.failKey(message));
    return { expression, matcher: readMatcher(entry), field: entry };
  });
}
