import { matchEach, patternAdvice, patternSource } from '../../contracts/user-pattern.js';
import { structuralDiff } from '../../engine/structural-diff.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { Matcher } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { doubtAboutAbsentPart, doubtAboutFoundPart, doubtAboutMatch, doubtAboutSpacing, doubtAboutUnequal } from './doubts.js';
import { folded, hasFields, hasItem, isQuotedInFull, isSame, lengthOf, quote, typeNameOf, typeOf } from './values.js';

export interface Subject {
  readonly value: Json;
  /** False if the response has no such field, header or key. The value is then null or an empty list. */
  readonly exists: boolean;
  /** True for a body or a completion, which is rarely equal to a given word. */
  readonly isFreeText?: boolean;
  /** Other forms of a text, in which `contains` and `matches` search too. */
  readonly decoded?: readonly string[];
}

interface Context extends Subject {
  readonly ignoreCase: boolean;
  /** Under `not`, one of several parts or items is enough, so that none of them may be there. */
  readonly isNegated: boolean;
}

export interface Tested {
  /** Undefined if a condition does not apply to the value. It stays undefined under `not`. */
  readonly holds: boolean | undefined;
  /** Completes "expected X ...", such as `to be 768`. */
  readonly wording: string;
  /** Explains the result where the quoted value does not. */
  readonly note?: string | undefined;
  /** Says why the result may come from a mistake in the spec. */
  readonly doubt?: string | undefined;
}

const inapplicable = (wording: string, condition: string, value: Json, advice: string): Tested => ({
  holds: undefined,
  wording,
  note: `${condition} does not apply to ${typeNameOf(value)}${value === null ? '' : `; ${advice}`}`,
});

function testOneOf(allowed: readonly Json[], context: Context): Tested {
  const { value, ignoreCase } = context;
  const holds = allowed.some((item) => isSame(value, item, ignoreCase));
  return { holds, wording: `to be one of ${quote(allowed)}`, doubt: holds ? undefined : doubtAboutUnequal(context, allowed) };
}

function differenceOf(expected: Json, value: Json): string | undefined {
  if (typeof expected !== 'string' || typeof value !== 'string') return structuralDiff(expected, value)[0];
  const index = expected.split('').findIndex((character, position) => character !== value[position]);
  return `they differ at character ${(index === -1 ? expected.length : index) + 1}`;
}

function testEquals(expected: Json, context: Context): Tested {
  const { value, isNegated } = context;
  const isListOfValues = isJsonList(expected) && expected.length > 0 && !isJsonList(value);
  if (isNegated && isListOfValues) return testOneOf(expected, context);
  const tested = { ...testOneOf([expected], context), wording: `to be ${quote(expected)}` };
  const looksEqual = !tested.holds && quote(expected) === quote(value);
  return looksEqual ? { ...tested, note: differenceOf(expected, value) } : tested;
}

function testMatches(pattern: string, { value, ignoreCase, isNegated, decoded = [] }: Context): Tested {
  const isList = isJsonList(value);
  const scope = isNegated ? ' in any item' : ' in every item';
  const wording = `to match /${patternSource(pattern)}/${isList ? scope : ''}`;
  const items = isList ? value : [value];
  const other = items.find((item) => typeof item !== 'string');
  if (other !== undefined) return inapplicable(wording, 'matches', other, 'select a text, or convert it with to_string(...)');
  if (items.length === 0) return { holds: false, wording, note: 'it has no item' };
  function search(texts: readonly Json[]) {
    const normalized = texts.map((text) => String(text).normalize());
    return matchEach(pattern.normalize(), normalized, ignoreCase);
  }
  const matches = search(items);
  if (matches[0] === null && decoded.length > 0) {
    const decodedMatch = search(decoded).find(Boolean);
    if (decodedMatch) return { holds: true, wording, note: `once decoded, it contains ${quote(decodedMatch[0])}` };
  }
  const decisive = matches.findIndex((match) => (match !== null) === isNegated);
  const holds = isNegated ? decisive !== -1 : decisive === -1;
  const [first] = matches;
  const position = first && !isQuotedInFull(value) ? `it matches at character ${first.index + 1}` : undefined;
  const decisiveItem = isList ? items[decisive] : undefined;
  const note = decisiveItem === undefined ? position : `item [${decisive}] is ${quote(decisiveItem)}`;
  if (holds) return { holds, wording, note, doubt: doubtAboutMatch(pattern) };
  const unmatched = items.filter((_item, index) => matches[index] === null).map(String);
  return { holds, wording, note, doubt: patternAdvice(pattern) ?? doubtAboutSpacing(unmatched, search) };
}

function containsPart({ value, ignoreCase, decoded = [] }: Context, part: Json): boolean | undefined {
  if (isJsonList(value)) return hasItem(value, part, ignoreCase);
  if (isJsonObject(part)) return isJsonObject(value) ? hasFields(value, part, ignoreCase) : undefined;
  if (typeof part === 'object') return undefined;
  const text = folded(String(part), ignoreCase);
  if (isJsonObject(value)) return Object.keys(value).some((key) => folded(key, ignoreCase) === text);
  return typeof value === 'string' ? [value, ...decoded].some((form) => folded(form, ignoreCase).includes(text)) : undefined;
}

function testContains(expected: Json, context: Context): Tested {
  const { value, isNegated } = context;
  // In a list of lists, a list is one item.
  const isListOfLists = isJsonList(value) && value.some(isJsonList);
  const areSeveral = isJsonList(expected) && expected.length > 0 && !isListOfLists;
  const parts = areSeveral ? expected : [expected];
  const quantifier = isNegated ? 'any of ' : 'all of ';
  const keys = areSeveral ? 'the keys ' : 'the key ';
  const areKeys = isJsonObject(value) && !parts.some(isJsonObject);
  const wording = `to contain ${areSeveral ? quantifier : ''}${areKeys ? keys : ''}${quote(expected)}`;
  const found = parts.map((part) => containsPart(context, part));
  if (found.includes(undefined))
    return inapplicable(
      wording,
      `contains with ${typeNameOf(expected)}`,
      value,
      'write a part of a text in quotes, an item of a list, or a key or fields of a map',
    );
  const decisive = parts[found.indexOf(isNegated)];
  const holds = isNegated === (decisive !== undefined);
  const doubt = parts
    .map((part, index) => (found[index] ? doubtAboutFoundPart(value, part) : doubtAboutAbsentPart(context, part)))
    .find(Boolean);
  if (decisive === undefined) return { holds, wording, doubt };
  if (isNegated) return { holds, wording, note: areSeveral || !isQuotedInFull(value) ? `it contains ${quote(decisive)}` : undefined };
  const isInsideItem = isJsonList(value) && typeof decisive === 'string' && JSON.stringify(value).includes(decisive);
  const lacking = areSeveral ? `${quote(decisive)} is missing` : undefined;
  return { holds, wording, doubt, note: isInsideItem ? `no whole item is ${quote(decisive)}` : lacking };
}

function testLimit(condition: 'min' | 'max', limit: number, { value }: Context): Tested {
  const wording = `to be ${condition === 'min' ? 'at least' : 'at most'} ${limit}`;
  if (typeof value === 'number') return { holds: condition === 'min' ? value >= limit : value <= limit, wording };
  const conversion = isJsonList(value) ? condition : 'to_number';
  return inapplicable(wording, condition, value, `write length: { ${condition}: ${limit} }, or select a number with ${conversion}(...)`);
}

function testLength(matcher: Matcher, context: Context): Tested {
  const length = lengthOf(context.value);
  const tested = testConditions(matcher, { ...context, value: length ?? 0 });
  const isAlwaysMet = conditionsOf(matcher).join() === 'min' && (matcher.min ?? 0) <= 0;
  const always = isAlwaysMet && { doubt: 'every length is at least 0, so this tests nothing; write min: 1' };
  const wording = tested.wording.replaceAll('to be ', 'to have a length of ');
  return length === undefined
    ? inapplicable(wording, 'length', context.value, 'select a text, a list or a map')
    : { ...tested, wording, ...always };
}

function testNot(matcher: Matcher, context: Context): Tested {
  const tested = testConditions(matcher, { ...context, isNegated: !context.isNegated });
  const wording = conditionsOf(matcher).length > 1 ? `not (${tested.wording})` : `not ${tested.wording}`;
  return { ...tested, holds: tested.holds === undefined ? undefined : !tested.holds, wording };
}

type Conditions = Required<Omit<Matcher, 'ignoreCase'>>;

/** A condition without an entry here does not compile. */
const TESTS: { readonly [Name in keyof Conditions]: (expected: Conditions[Name], context: Context) => Tested } = {
  exists: (expected, { exists }) => ({ holds: exists === expected, wording: expected ? 'to exist' : 'to be absent' }),
  equals: testEquals,
  type: (type, { value }) => ({ holds: typeOf(value) === type, wording: `to be of type ${type}` }),
  matches: testMatches,
  contains: testContains,
  oneOf: testOneOf,
  min: (limit, context) => testLimit('min', limit, context),
  max: (limit, context) => testLimit('max', limit, context),
  length: testLength,
  not: testNot,
};

export const conditionsOf = (matcher: Matcher): readonly (keyof Conditions)[] =>
  Object.keys(TESTS).filter((name): name is keyof Conditions => name in matcher);

function testCondition<Name extends keyof Conditions>(
  name: Name,
  matcher: Partial<Conditions>,
  context: Context,
): readonly (Tested & { name: Name })[] {
  const expected: Conditions[Name] | undefined = matcher[name];
  return expected === undefined ? [] : [{ name, ...TESTS[name](expected, context) }];
}

/** These conditions say what a value is, whereas the others only describe its type or size. */
export const VALUE_CONDITIONS: readonly (keyof Matcher)[] = ['equals', 'matches', 'contains', 'oneOf'];

const PARTLY_FORBIDDEN =
  '"not" has several conditions and fails only if all of them hold, but here only some do. To forbid each, join them in one, such as matches: a|b';

function testConditions(matcher: Matcher, outer: Context): Tested {
  const context = { ...outer, ignoreCase: matcher.ignoreCase ?? outer.ignoreCase };
  const results = conditionsOf(matcher).flatMap((name) => testCondition(name, matcher, context));
  const wording = `${results.map((result) => result.wording).join(' and ')}${matcher.ignoreCase ? ' (ignoring case)' : ''}`;
  // `exists` decides first, so that `not: { exists: true, contains: x }` accepts a missing value.
  if (matcher.exists === !context.exists) return { holds: false, wording };
  const notApplicable = results.find(({ holds }) => holds === undefined);
  const decisive = notApplicable ?? results.find(({ holds }) => !holds);
  if (decisive === undefined)
    return { holds: true, wording, note: results.find(({ note }) => note)?.note, doubt: results.find(({ doubt }) => doubt)?.doubt };
  const hasStatedValue = results.some(({ name, holds }) => holds && VALUE_CONDITIONS.includes(name));
  const isPartlyForbidden = context.isNegated && hasStatedValue;
  return { ...decisive, wording, ...(isPartlyForbidden && { doubt: PARTLY_FORBIDDEN }) };
}

/** @throws {SlowPatternError} */
export const testMatcher = (matcher: Matcher, subject: Subject): Tested =>
  testConditions(matcher, { ...subject, ignoreCase: false, isNegated: false });

export const levelsOf = (matcher: Matcher): readonly Matcher[] => [matcher, ...(matcher.not ? levelsOf(matcher.not) : [])];

/** Returns true if a matcher compares with numbers. The caller then converts the text of an HTTP header to a number. */
export const isNumeric = (matcher: Matcher): boolean =>
  levelsOf(matcher).some(
    ({ equals, oneOf = [], min, max, type }) =>
      type === 'number' || [equals, min, max, ...oneOf].some((value) => typeof value === 'number'),
  );
