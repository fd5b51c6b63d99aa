import type { Matcher } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { describeMatcher, lengthOf, meets, quote } from './matchers.js';

/** A response does not meet an expectation. It is printed as `expected ..., got ...`. */
export interface Mismatch {
  readonly kind: 'mismatch';
  readonly expected: string;
  readonly received: string;
  /** Both values, if a diff helps to compare them. */
  readonly diff?: { readonly expected: Json; readonly received: Json };
  /** Set if the response came too late. The diagnosis discounts that if this machine was busy. */
  readonly late?: { readonly ms: number; readonly max: number };
}

/** The response does not show whether the expectation is met. */
export interface Undecided {
  readonly kind: 'undecided';
  readonly because: 'not-in-response' | 'body-truncated' | 'sweep-truncated' | 'nobody-to-compare-with' | 'busy';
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

/** @param subject what the value is, such as `header etag` */
export function evaluateMatcher(subject: string, value: Json, matcher: Matcher): Mismatch | undefined {
  if (meets(value, matcher) === true) return undefined;
  const length = matcher.length === undefined ? undefined : lengthOf(value);
  const received = length === undefined ? quote(value) : `a length of ${length}: ${quote(value)}`;
  const { equals } = matcher;
  const diff = typeof equals === 'object' && equals !== null && { diff: { expected: equals, received: value } };
  return { ...mismatch(`${subject} ${describeMatcher(matcher)}`, received), ...diff };
}

export function evaluateTime(subject: string, ms: number, max: number): Mismatch | undefined {
  return ms <= max ? undefined : { ...mismatch(`${subject} within ${max} ms`, `it after ${Math.round(ms)} ms`), late: { ms, max } };
}
