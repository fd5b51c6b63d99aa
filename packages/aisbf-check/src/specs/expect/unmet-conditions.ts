import { pick, uniq } from 'es-toolkit';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { Matcher } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { conditionsOf } from './matchers.js';
import type { Evaluation } from './mismatch.js';

// A baseline must tell a known failure from a new one under the same key, so each condition of a matcher is tested by itself.

interface Condition {
  /** The condition as it was written, such as `not.contains "secret"`. Variables stay unfilled, because they differ between runs. */
  readonly name: string;
  readonly matcher: Matcher;
}

/** Splits `a|b(c|d)` into `a` and `b(c|d)`. A back reference would lose its group, so such a pattern stays whole. */
function alternativesOf(pattern: string): readonly string[] {
  if (/\\[1-9k]/.test(pattern)) return [pattern];
  const alternatives = [''];
  let depth = 0;
  for (const [token] of pattern.matchAll(/\\.|\[(?:\\.|[^\\\]])*\]|./gs)) {
    if (token === '(' || token === ')') depth += token === '(' ? 1 : -1;
    if (token === '|' && depth === 0) alternatives.push('');
    else alternatives[alternatives.length - 1] += token;
  }
  return alternatives;
}

const containing = (part: Json): Condition => ({ name: `contains ${JSON.stringify(part)}`, matcher: { contains: part } });

function splitCondition(matcher: Matcher, key: keyof Matcher, isNegated: boolean): readonly Condition[] {
  const { not, length, contains, matches } = matcher;
  if (key === 'not' && not) return split(not, !isNegated).map((inner) => ({ name: `not.${inner.name}`, matcher: { not: inner.matcher } }));
  if (key === 'length' && length)
    return split(length, isNegated).map((inner) => ({ name: `length.${inner.name}`, matcher: { length: inner.matcher } }));
  if (key === 'contains' && isJsonList(contains)) return contains.map(containing);
  if (key === 'contains' && isJsonObject(contains) && !isNegated)
    return Object.entries(contains).map(([field, value]) => containing({ [field]: value }));
  if (key === 'matches' && matches !== undefined && isNegated)
    return alternativesOf(matches).map((pattern) => ({ name: `matches ${JSON.stringify(pattern)}`, matcher: { matches: pattern } }));
  const choices = matcher[key];
  if (key === 'oneOf' && Array.isArray(choices) && isNegated)
    return choices.map((equals) => ({ name: `equals ${JSON.stringify(equals)}`, matcher: { equals } }));
  return [{ name: `${key} ${JSON.stringify(matcher[key])}`, matcher: pick(matcher, [key]) }];
}

/** Under `not`, conditions are forbidden only together, so each part keeps the others. */
function split(matcher: Matcher, isNegated: boolean): readonly Condition[] {
  const kept = isNegated ? matcher : pick(matcher, ['ignoreCase']);
  return conditionsOf(matcher)
    .flatMap((key) => splitCondition(matcher, key, isNegated))
    .map((condition) => ({ ...condition, matcher: { ...kept, ...condition.matcher } }));
}

/** Returns the names of the conditions that a value fails. */
export function unmetConditions(matcher: Matcher, test: (matcher: Matcher) => Evaluation): readonly string[] {
  const fails = (part: Matcher): boolean => test(part).kind === 'mismatch';
  // A missing value fails a `not` too, although it holds nothing forbidden.
  const isMissing = fails({ not: { type: 'null' } });
  const unmet = split(matcher, false).filter((condition) => fails(condition.matcher));
  if (unmet.length === 0) return [JSON.stringify(matcher)];
  if (!isMissing) return uniq(unmet.map(({ name }) => name));
  return uniq(unmet.map((condition) => (condition.matcher.not ? 'exists true' : condition.name)));
}
