import type { Matcher } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { describeMatcher, lengthOf, meetsMatcher, quote } from './matchers.js';

export interface Met {
  readonly kind: 'met';
  /** Says why the expectation may not test what its author meant, and what to write. */
  readonly warning?: string;
}

/** A response does not meet an expectation. It is printed as `expected ..., got ...`. */
export interface Mismatch {
  readonly kind: 'mismatch';
  readonly expected: string;
  readonly received: string;
  /** Both values, if a diff helps to compare them. */
  readonly diff?: { readonly expected: Json; readonly received: Json };
  /** Set if the response came too late: the measured time and the limit. The diagnosis ignores lateness if this machine was busy. */
  readonly late?: { readonly ms: number; readonly max: number };
}

/** The response does not show whether the expectation is met. */
export interface Undecided {
  readonly kind: 'undecided';
  /**
   * The reason as a code. `sweep-truncated` means that a scan of Redis keys was cut short. `busy` means that our run sent the request too late.
   */
  readonly because: 'not-in-response' | 'body-truncated' | 'sweep-truncated' | 'nobody-to-compare-with' | 'busy';
  /** The reason as a sentence for the user. */
  readonly why: string;
}

/** An expectation is met, is not met, or cannot be evaluated. */
export type Evaluation = Met | Mismatch | Undecided;

export const MET: Met = { kind: 'met' };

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
export function evaluateMatcher(label: string, value: Json, matcher: Matcher): Evaluation {
  if (meetsMatcher(value, matcher) === true) return MET;
  const length = matcher.length === undefined ? undefined : lengthOf(value);
  const received = length === undefined ? quote(value) : `a length of ${length}: ${quote(value)}`;
  const { equals } = matcher;
  const result = mismatch(`${label} ${describeMatcher(matcher)}`, received);
  const expectsObjectOrList = typeof equals === 'object' && equals !== null;
  return expectsObjectOrList ? { ...result, diff: { expected: equals, received: value } } : result;
}

/** Tests a duration against a limit. A mismatch reads `expected a response within 100 ms, got it after 250 ms`. */
export function evaluateTime(label: string, ms: number, max: number): Evaluation {
  return ms <= max ? MET : { ...mismatch(`${label} within ${max} ms`, `it after ${Math.round(ms)} ms`), late: { ms, max } };
}
