import type { FailurePattern } from './sample.js';
import { findFailureThreshold, NEARLY_ALL } from './split.js';

/** Smaller bodies travel in one packet with their headers. */
const MIN_BYTES = 1000;

/** Detects requests that fail when their body reaches a certain size. */
export const bySize: FailurePattern = (samples) => {
  const sizes = samples.map(({ bytes = 0 }) => bytes);
  const threshold = findFailureThreshold(samples, sizes);
  if (threshold === undefined || threshold.limit < MIN_BYTES || threshold.share < NEARLY_ALL) return undefined;
  return { ...threshold, pattern: 'by-size', detail: `namely those with a body of at least ${threshold.limit} bytes` };
};
