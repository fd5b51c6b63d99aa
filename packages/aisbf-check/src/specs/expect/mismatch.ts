import type { Matcher } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { describeMatcher, lengthOf, meetsMatcher, quote } from './matchers.js';

// The results of testing a response against one expectation of a spec, which is a test that the user wrote in YAML.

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

/** The value is undefined if the expectation is met. */
export type Evaluation = Mismatch | Undecided | undefined;

export const mismatch = (expected: string, received: string): Mismatch => ({ kind: 'mismatch', expected, received });

export const undecided = (why: string, because: Undecided['because'] = 'not-in-response'): Undecided => ({
  kind: 'undecided',
  because,
  why,
});

/**
 * Tests a value against the conditions of a matcher. Returns undefined if they are met.
 * @param label names the value in the message, such as `header etag`
 */
export function evaluateMatcher(label: string, value: Json, matcher: Matcher): Mismatch | undefined {
  if (meetsMatcher(value, matcher) === true) return undefined;
  const length = matcher.length === undefined ? undefined : lengthOf(value);
  const received = length === undefined ? quote(value) : `a length of ${length}: ${quote(value)}`;
  const { equals } = matcher;
  const result = mismatch(`${label} ${describeMatcher(matcher)}`, received);
  const expectsObjectOrList = typeof equals === 'object' && equals !== null;
  return expectsObjectOrList ? { ...result, diff: { expected: equals, received: value } } : result;
}

/** Tests a duration against a limit. A mismatch reads `expected a response within 100 ms, got it after 250 ms`. */
export function evaluateTime(label: string, ms: number, max: number): Mismatch | undefined {
  return ms <= max ? undefined : { ...mismatch(`${label} within ${max} ms`, `it after ${Math.round(ms)} ms`), late: { ms, max } };
}
