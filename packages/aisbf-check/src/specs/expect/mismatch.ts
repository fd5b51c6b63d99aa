import type { Matcher, SpecWarning } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { conditionsOf, levelsOf, type Subject, testMatcher } from './matchers.js';
import { lengthOf, quote } from './values.js';

export interface Met {
  readonly kind: 'met';
  /** Says why the expectation may not test what its author meant, and what to write. */
  readonly warning?: string;
  readonly cause?: SpecWarning['cause'];
}

/** A response does not meet an expectation. It is printed as `expected ..., got ...`. */
export interface Mismatch {
  readonly kind: 'mismatch';
  readonly expected: string;
  readonly received: string;
  /** The parts of the expectation that failed, if it has parts. */
  readonly conditions?: readonly string[];
  /** Both values, if a diff helps to compare them. */
  readonly diff?: { readonly expected: Json; readonly received: Json };
  readonly differsOnlyInTime?: boolean;
  /** Set if the response came too late: the measured time and the limit. The diagnosis ignores lateness if this machine was busy. */
  readonly late?: { readonly ms: number; readonly max: number };
}

/** The response does not show whether the expectation is met. */
export interface Undecided {
  readonly kind: 'undecided';
  /**
   * The reason as a code. `sweep-truncated` means that a scan of Redis keys was cut short. `busy` means that our run sent the request too late.
   */
  readonly because:
    | 'not-in-response'
    | 'body-truncated'
    | 'sweep-truncated'
    | 'nobody-to-compare-with'
    | 'busy'
    | 'slow-pattern'
    | 'fake-node'
    | 'unscripted';
  /** The reason as a sentence for the user. */
  readonly why: string;
}

export type Evaluation = Met | Mismatch | Undecided;

export const MET: Met = { kind: 'met' };

export const metWithWarning = (warning: string | undefined): Met => (warning === undefined ? MET : { kind: 'met', warning });

/** Returns the first evaluation that is not met, or else the first with a warning. A mismatch gets the conditions of all. */
export function allOf(evaluations: readonly Evaluation[]): Evaluation {
  const unmet = evaluations.find(({ kind }) => kind !== 'met');
  if (unmet !== undefined) return withConditions(unmet, evaluations.flatMap(conditionsIn));
  return evaluations.find((evaluation) => 'warning' in evaluation) ?? MET;
}

export function conditionsIn(evaluation: Evaluation): readonly string[] {
  if (evaluation.kind !== 'mismatch') return [];
  return evaluation.conditions ?? [];
}

export const withConditions = (evaluation: Evaluation, conditions: readonly string[]): Evaluation =>
  evaluation.kind === 'mismatch' && conditions.length > 0 ? { ...evaluation, conditions: [...new Set(conditions)] } : evaluation;

export const mismatch = (expected: string, received: string): Mismatch => ({ kind: 'mismatch', expected, received });

export const undecided = (why: string, because: Undecided['because'] = 'not-in-response'): Undecided => ({
  kind: 'undecided',
  because,
  why,
});

/**
 * Tests a value against the conditions of a matcher.
 * @param label names the value in the message, such as `header etag`
 */
export function evaluateMatcher(label: string, subject: Subject, matcher: Matcher): Met | Mismatch {
  const { value, isFreeText } = subject;
  const { holds, wording, note, doubt } = testMatcher(matcher, subject);
  const onlyForbids = conditionsOf(matcher).join() === 'not' && matcher.not?.exists === undefined;
  const isEmptyText = isFreeText && value === '';
  if (holds && onlyForbids && isEmptyText)
    return metWithWarning(`${label} is empty, so this tests nothing. If that is meant, write exists: false`);
  if (holds) return metWithWarning(doubt && `for ${label}, ${doubt}`);
  const length = levelsOf(matcher).some((level) => level.length) ? lengthOf(value) : undefined;
  const received = length === undefined ? quote(value) : `a length of ${length}: ${quote(value)}`;
  const remark = doubt ?? note;
  const { equals } = matcher;
  const result = mismatch(`${label} ${wording}`, remark === undefined ? received : `${received} (${remark})`);
  const expectsObjectOrList = typeof equals === 'object' && equals !== null;
  return expectsObjectOrList ? { ...result, diff: { expected: equals, received: value } } : result;
}

/** Tests a duration against a limit. A mismatch reads `expected a response within 100 ms, got it after 250 ms`. */
export function evaluateTime(label: string, ms: number, max: number): Evaluation {
  return ms <= max
    ? MET
    : { ...mismatch(`${label} within ${max} ms`, `it after ${Math.max(Math.round(ms), max + 1)} ms`), late: { ms, max } };
}
