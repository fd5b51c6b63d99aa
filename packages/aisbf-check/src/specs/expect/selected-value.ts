import { applyExpression } from '../../engine/jmespath.js';
import type { PlainJson } from '../../engine/json.js';
import { type Absence, absenceOf, collectsResults } from '../../engine/missing-fields.js';
import type { Matcher } from '../../model/spec.js';
import { levelsOf, testMatcher } from './matchers.js';
import { type Evaluation, evaluateMatcher, MET, metWithWarning, mismatch } from './mismatch.js';
import { quote } from './values.js';

export const statesExistence = (matcher: Matcher): boolean => levelsOf(matcher).some(({ exists }) => exists !== undefined);

export const describeExpected = (label: string, matcher: Matcher): string =>
  `${label} ${testMatcher(matcher, { value: null, exists: false }).wording}`;

/** Decides about conditions that hold, although the expression read something that is not there. */
function evaluateOnNothing(label: string, matcher: Matcher, absence: Absence): Evaluation {
  const { kind, text, isMisspelt, isLast } = absence;
  if (statesExistence(matcher)) return metWithWarning(isMisspelt && !isLast ? `${label} finds ${text}` : undefined);
  // To count what passes a filter is the usual way to say that nothing may.
  if (kind === 'filter' && matcher.not === undefined) return MET;
  const forbidsValue = matcher.not !== undefined && matcher.not.type === undefined;
  if (isMisspelt && forbidsValue) return mismatch(describeExpected(label, matcher), text);
  return metWithWarning(`${label} finds ${text}, so it tests nothing. If absence is meant, write exists: false`);
}

/** JMESPath gives null or an empty list for what is missing, but a response may hold those values too. */
function isPresent(value: PlainJson, expression: string, absence: Absence | undefined): boolean {
  const isEmptyList = Array.isArray(value) && value.flat(2).length === 0;
  if (isEmptyList) return absence === undefined && !collectsResults(expression);
  return value !== null || absence === undefined;
}

export function evaluateSelected(label: string, expression: string, json: PlainJson, matcher: Matcher): Evaluation {
  const projection = applyExpression(expression, json);
  const absence = absenceOf(expression, json);
  if ('error' in projection)
    return mismatch(
      describeExpected(label, matcher),
      absence?.text ?? `a response that it does not apply to (${projection.error}): ${quote(json)}`,
    );
  const { value } = projection;
  const exists = isPresent(value, expression, absence);
  const evaluation = evaluateMatcher(label, { value, exists }, matcher);
  if (absence === undefined) return evaluation;
  if (evaluation.kind === 'met') return evaluateOnNothing(label, matcher, absence);
  return { ...evaluation, received: exists ? `${evaluation.received}, with ${absence.text}` : absence.text };
}
