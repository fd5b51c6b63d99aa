import type { DetectedPattern } from './sample.js';
import type { RequestSeries, Site } from './series.js';

/**
 * Describes where requests went. A site is one component, or the link from a caller to the component that it calls.
 *
 * @example The link from the balancer to aisbf-2 is "to aisbf-2 through the balancer". That from aisbf-2 to MySQL is "to aisbf-2
 * that need mysql".
 */
function describeSite([caller, callee]: Site): string {
  if (callee === undefined) return caller.kind === 'balancer' ? 'to the balancer' : `to ${caller.id}`;
  return caller.kind === 'balancer' ? `to ${callee.id} through the balancer` : `to ${caller.id} that need ${callee.id}`;
}

/** Returns the evidence for a pattern, such as "some requests to aisbf-2 failed, all in a row". A finding counts its failures elsewhere. */
export const describeFailures = ({ site }: RequestSeries, { detail }: DetectedPattern): string =>
  `some requests ${describeSite(site)} failed, ${detail}`;
