import type { PatternDetector } from './sample.js';
import { findFailureThreshold, NEARLY_ALL } from './split.js';

/** A threshold below this size is ignored, because such small bodies travel in one packet with their headers. */
const MIN_BYTES = 1000;

/**
 * Detects that nearly all requests above some size fail, as behind a limit on bodies or on a link that loses large packets.
 *
 * @example Bodies of up to 100 bytes succeed, and all with 50,000 bytes fail. The limit is 50,000, the smallest size that failed.
 */
export const detectFailuresBySize: PatternDetector = (samples) => {
  const sizes = samples.map(({ bytes = 0 }) => bytes);
  const threshold = findFailureThreshold(samples, sizes);
  if (threshold === undefined) return undefined;
  const { limit, failureRate } = threshold;
  if (limit < MIN_BYTES || failureRate < NEARLY_ALL) return undefined;
  return { ...threshold, pattern: 'by-size', detail: `specifically those with a body of at least ${limit} bytes` };
};
