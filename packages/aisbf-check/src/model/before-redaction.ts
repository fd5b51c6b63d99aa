import type { Json } from './json.js';

/** The outcome of an expectation. It holds no value of the response. */
export type RecordedOutcome =
  | { readonly kind: 'met'; readonly hasWarning?: true }
  | { readonly kind: 'mismatch'; readonly expected: string; readonly conditions?: readonly string[] }
  | { readonly kind: 'undecided' };

/** What a spec's step or a route's `expect` found in the real response, wherever the redacted response would give something else. */
export interface BeforeRedaction {
  /** By the position of the expectation in its step, by the defect of a forced call, or by the pattern of a route. */
  readonly outcomes: Readonly<Record<string, RecordedOutcome>>;
  /** By the name of the variable, with markers in place of secrets. */
  readonly captures: Readonly<Record<string, Json>>;
}
