import { compile } from '@jmespath-community/jmespath';
import { z } from 'zod';
import { didYouMean } from '../../cluster-file/did-you-mean.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { JsonType, Matcher } from '../../model/spec.js';
import type { Field } from './field.js';
import { conditionsSchema } from './spec-schema.js';
import { isMap, withVariablePlaceholders } from './variables.js';

// Reads the expected values in a user's YAML test. The result is a matcher: a set of conditions, such as `{ equals: 3 }` or `{ min: 1 }`.

const CONDITIONS = Object.keys(conditionsSchema.shape);

/** Matches the conditions of other test tools, such as `$gt`, `startsWith` or `toEqual`. They are reported as unknown conditions. */
const FOREIGN_CONDITION =
  /^(\$\w+|eq|ne|neq|[gl]te?|[gl]e|in|is([A-Z]\w*)?|(greater|less)\w*|(starts|ends)_?with|regexp?|pattern|includes?|exists|empty|not_?(equals?|contains?|empty|null)|(min|max)(imum|length|items)|at(least|most)|(any|all)of|between|to(be|equal|have|contain|match)\w*)$/;

const looksLikeCondition = (key: string): boolean =>
  didYouMean(key, CONDITIONS) !== '' || FOREIGN_CONDITION.test(key) || FOREIGN_CONDITION.test(key.toLowerCase());

const json = z.json();
const reasonOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Reports a JMESPath expression that does not compile. */
export function checkExpression(expression: string, report: (message: string) => void): void {
  // A `{{variable}}` may stand for a name or for an index, so both are tried as placeholders. One of them must compile.
  const errors = ['x', '0'].map((standIn) => {
    try {
      compile(withVariablePlaceholders(expression, standIn));
      return undefined;
    } catch (error) {
      return reasonOf(error);
    }
  });
  const compiles = errors.includes(undefined);
  if (!compiles) report(`invalid JMESPath expression: ${errors[0]}`);
}

function checkPattern(field: Field, pattern: string): void {
  try {
    new RegExp(withVariablePlaceholders(pattern));
  } catch (error) {
    const reason = pattern.startsWith('(?i)')
      ? 'JavaScript has no (?i); write [Pp]aris for either case'
      : reasonOf(error).replace(/^.*: /s, '');
    field.fail(`invalid regular expression: ${reason}`);
  }
}

/**
 * Reads an expected value in a spec file: either a plain value, or a map of conditions such as `{ min: 1 }`.
 * @param subject the type of the tested value, if it is known. A map is then always read as conditions. Otherwise it is read as a plain
 * value, unless one of its keys looks like a condition.
 */
export function readMatcher(field: Field, subject?: JsonType): Matcher {
  const isConditions = isMap(field.value) && (subject !== undefined || field.keys.some(looksLikeCondition));
  if (!isConditions) return { equals: field.read(json) ?? null };
  if (field.keys.length === 0) field.fail(`needs a condition: one of ${CONDITIONS.join(', ')}`);
  const unknown = field.keys.filter((key) => !CONDITIONS.includes(key));
  const escapeHint = subject === undefined ? '. To compare with a map, write { equals: MAP }' : '';
  for (const key of unknown) {
    const suggestion = didYouMean(key, CONDITIONS) || `; use one of ${CONDITIONS.join(', ')}`;
    field.get(key).failKey(`unknown condition${suggestion}${escapeHint}`);
  }
  if (unknown.length > 0) return {};

  // `length` and `not` hold nested matchers, which are read from their own fields below.
  const { length: _length, not: _not, type, ...plain } = field.readValidKeys(conditionsSchema) ?? {};
  if (plain.matches !== undefined) checkPattern(field.get('matches'), plain.matches);
  if ((plain.min ?? -Infinity) > (plain.max ?? Infinity)) field.get('min').fail('is greater than max, so no value can pass');
  const [length, not] = [field.get('length'), field.get('not')];
  return {
    ...plain,
    // YAML reads `type: null` as null, not as the word.
    ...(type === undefined ? {} : { type: type ?? 'null' }),
    ...(length.exists ? { length: readMatcher(length, 'number') } : {}),
    ...(not.exists ? { not: readMatcher(not, subject) } : {}),
  };
}

/** Reads a matcher for a list of SQL rows or Redis keys. A plain number, `min` and `max` become conditions on the length of that list. */
export function readListMatcher(field: Field): Matcher {
  const moveNumbersToLength = ({ min, max, not, ...rest }: Matcher): Matcher => {
    const { equals, ...others } = rest;
    const count = {
      ...(typeof equals === 'number' ? { equals } : {}),
      ...omitUndefined({ min, max }),
    };
    return {
      ...(typeof equals === 'number' ? others : rest),
      ...(Object.keys(count).length === 0 ? {} : { length: { ...rest.length, ...count } }),
      ...(not === undefined ? {} : { not: moveNumbersToLength(not) }),
    };
  };
  return moveNumbersToLength(readMatcher(field, 'array'));
}

/** Reads a map from JMESPath expressions to matchers. */
export function readExpressionMatchers(
  field: Field,
): readonly { readonly expression: string; readonly matcher: Matcher; readonly field: Field }[] {
  return field.keys.map((expression) => {
    const entry = field.get(expression);
    checkExpression(expression, (message) => entry.failKey(message));
    return { expression, matcher: readMatcher(entry), field: entry };
  });
}
