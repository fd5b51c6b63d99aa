/** The patterns that describe which requests to a component fail or are slow. docs/reference/reports.md explains each. */
export const PATTERN_NAMES = [
  'always',
  'some',
  'outages',
  'stopped',
  'every-nth',
  'by-kind',
  'by-size',
  'by-load',
  'by-rate',
  'by-worker',
  'after-idling',
  'slow',
  'slow-to-connect',
  'pauses',
] as const;

export type PatternName = (typeof PATTERN_NAMES)[number];
